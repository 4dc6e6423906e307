//go:build scrutineer

// Nodes without a store. The variable CASE names one.
package election

import (
	"bytes"
	"fmt"
	"math/rand"
	"net/rpc"
	"os"
	"sync"
	"time"

	"scrutineer/sim"
)

type link struct {
	Term int
	Next *link
}

type Answer struct {
	Granted bool
	Veto    *bool
}

type private struct{ term int }

type Voter struct{}

func (Voter) Vote(grants bool, answer *Answer) error {
	answer.Granted, answer.Veto = grants, new(bool)
	return nil
}

func ask(h sim.Host, args any, answer *Answer) bool {
	client, err := rpc.Dial("tcp", h.PeerAddresses()[0])
	return err == nil && client.Call("Voter.Vote", args, answer) == nil
}

// The second answer is no, but gob does not send a false.
func askTwice(h sim.Host, clears bool) bool {
	pool, isGranted := &sync.Pool{New: func() any { return new(Answer) }}, false
	for _, grants := range []bool{true, false} {
		answer := pool.Get().(*Answer)
		isGranted = ask(h, grants, answer) && answer.Granted
		if clears {
			*answer = Answer{}
		}
		pool.Put(answer)
		if grants && !isGranted {
			break
		}
	}
	return isGranted
}

func start(h sim.Host) sim.Node {
	var seen, saved any = "", nil
	ring := &link{}
	ring.Next = &link{Next: ring}
	later := func(f func()) { time.AfterFunc(time.Second, f) }
	sim.Register(Voter{})
	switch name := os.Getenv("CASE"); name {
	case "cycle in the view":
		seen = ring
	case "cycle on the disk":
		all := map[string]any{}
		all["all"], saved = all, all
	case "cycle in a message":
		later(func() { ask(h, ring, &Answer{}) })
	case "shared pointer":
		shared := &link{}
		seen = []*link{shared, shared}
	case "private arguments":
		later(func() { ask(h, private{}, &Answer{}) })
	case "pointer to false":
		later(func() {
			var answer Answer
			seen = fmt.Sprint(ask(h, false, &answer) && answer.Veto == nil)
		})
	case "pool", "cleared pool":
		later(func() { seen = fmt.Sprint(askTwice(h, name != "pool")) })
	case "buffers":
		pool := &sync.Pool{New: func() any { return new(bytes.Buffer) }}
		go func() {
			for range time.Tick(time.Second) {
				buffer := pool.Get().(*bytes.Buffer)
				buffer.WriteString("text")
				buffer.Reset()
				pool.Put(buffer)
				pool.Put(new(bytes.Buffer))
			}
		}()
	case "timeouts":
		millis := 150 + rand.Int63()%150
		seen = []time.Duration{time.Duration(rand.Int63()) % time.Second,
			time.Duration(millis) * time.Millisecond, time.Duration(rand.Int63n(1e9))}
	}
	return sim.Node{View: func() sim.Object { return sim.Object{"seen": seen} },
		Disk: func() any { return saved }}
}

func scrutineer() {
	sim.Assume("the program is " + os.Args[0]) // the tests also talk to it themselves
	sim.Main("chance", start)
}
