// Package simulated has the cases of tests/green/go_simulation_test.py.
package simulated

import (
	"fmt"
	"io"
	"log"
	"math/rand"
	"net/http"
	"net/rpc"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

type Node struct {
	mutex, inner sync.Mutex
	term, copy   int
	count        atomic.Int32
	seen         []string
	peers        []int
	call         func(peer, term int)
}

func (n *Node) start(name string) {
	switch name {
	case "replicators":
		_ = rpc.Register(n)
		for _, peer := range n.peers {
			go n.replicate(peer)
		}
	case "overtaking":
		go n.announce()
	case "halves":
		time.AfterFunc(time.Second, n.changeInHalves)
	case "rpc":
		go n.askByRPC()
	case "http":
		go n.askByHTTP()
	case "files":
		go n.saveAndExit()
	case "slow":
		time.Sleep(time.Second)
	}
}

func (n *Node) note(text string) { n.seen = append(n.seen, text) }

// String runs only for a trace. Its lock and its map must not change the run.
func (n *Node) String() (text string) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	for word := range map[string]bool{"a": true, "b": true} {
		text += word
	}
	return text
}

func (n *Node) Raise(_ int, term *int) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.count.Add(1)
	n.count.Add(1) // The handler may stop here, with its lock.
	n.term++
	*term = n.term
	return nil
}

func (n *Node) replicate(peer int) {
	for {
		log.Print("replicates ", n)
		<-time.After(time.Duration(50+rand.Intn(50)) * time.Millisecond)
		n.call(peer, n.term)
	}
}

func (n *Node) announce() {
	for _, text := range []string{"first", "second"} {
		time.Sleep(time.Second)
		go n.note(text)
	}
}

func (n *Node) changeInHalves() {
	n.mutex.Lock()
	n.term++
	n.inner.Lock()
	n.copy++
	n.inner.Unlock()
	n.mutex.Unlock()
	n.mutex.Lock()
	n.count.Add(1)
	n.mutex.Unlock()
	n.term++
	n.count.Add(1)
	n.copy++
}

func (n *Node) askByRPC() {
	client, _ := rpc.Dial("tcp", "n2:7000")
	term := 0
	err := client.Call("Node.Raise", 0, &term)
	n.note(fmt.Sprint(term, err))
}

func (n *Node) askByHTTP() {
	go http.ListenAndServe(":7000", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, "both ")
		w.(http.Flusher).Flush()
		fmt.Fprint(w, "parts")
	}))
	if response, err := http.Get("http://n2:7000/"); err != nil {
		n.note(err.Error())
	} else {
		text, _ := io.ReadAll(response.Body)
		n.note(string(text))
	}
}

func (n *Node) saveAndExit() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	<-signals
	if err := os.WriteFile("vote", []byte("n1"), 0o600); err != nil {
		log.Fatal(err)
	}
}
