// Package timed has small behaviours with timers. A test finds a line by its comment.
package timed

import (
	"context"
	secure "crypto/rand"
	"fmt"
	"math/big"
	"math/rand"
	"net/http"
	"sync"
	"time"
)

const ms = time.Millisecond

type Node struct {
	mutex              sync.Mutex
	seen               []string
	unawaited, awaited sync.WaitGroup
	send               func(peer int, method string, args any)
	call               func(peer int, value int64) error
}

func (n *Node) note(what ...any) { n.seen = append(n.seen, fmt.Sprint(what...)) }

func (n *Node) Serve(_ int64, _ *bool) error {
	n.mutex.Lock() // handler
	defer n.mutex.Unlock()
	return nil
}

func (n *Node) Tell(text string) { n.note(text) }

func (n *Node) Stop() { n.unawaited.Wait() }

func (n *Node) Drain(bool) {
	n.awaited.Wait()
	n.note("drained")
}

func (n *Node) get(ctx context.Context) {
	request, _ := http.NewRequestWithContext(ctx, "GET", "http://n2:7000/beat", nil)
	_, _ = http.DefaultClient.Do(request)
	n.note(ctx.Err())
}

var cases = map[string]func(*Node){
	"timers": func(n *Node) {
		go func() {
			<-time.After(300 * time.Hour) // long
			n.note("long")
		}()
		time.AfterFunc(80*ms, func() { n.note("slow") })
		time.NewTimer(time.Minute)
		for {
			begin := time.Now()
			time.Sleep(50 * ms) // sleep
			n.note(time.Since(begin) > 50*ms)
		}
	},
	"beats": func(n *Node) {
		for range time.Tick(10 * ms) {
			go func() { n.note("n2 ", n.call(1, 0)) }()
			go func() { n.note("n3 ", n.call(2, 0)) }()
		}
	},
	"deadline": func(n *Node) {
		for {
			ctx, cancel := context.WithTimeout(context.Background(), 30*ms)
			n.get(ctx)
			cancel()
		}
	},
	"lock over call": func(n *Node) {
		for {
			n.mutex.Lock()
			_ = n.call(1, 0) // call
			n.mutex.Unlock()
		}
	},
	"draws": func(n *Node) {
		own := rand.New(rand.NewSource(time.Now().UnixNano()))
		time.Sleep(ms)
		wide, _ := secure.Int(secure.Reader, big.NewInt(1000))
		n.note(time.Duration(own.Intn(1000)) * ms)
		n.note(time.Duration(own.Float64() * float64(ms)))
		n.note(time.Duration(wide.Int64()) * ms)
		n.note(own.NormFloat64())
		n.note(own.Perm(9))
		n.note(rand.Perm(9))
		order, ready := "", make(chan int)
		close(ready)
		for key := range map[int]bool{1: true, 2: true, 3: true, 4: true, 5: true, 6: true} {
			order += fmt.Sprint(key)
		}
		n.note(order)
		for order = ""; len(order) < 12; {
			select {
			case <-ready:
				order += "a"
			case <-ready:
				order += "b"
			}
		}
		n.note(order)
	},
	"fixed seed": func(n *Node) {
		fixed := rand.New(rand.NewSource(42))
		time.Sleep(time.Duration(fixed.Intn(100)) * ms)
		n.note(time.Duration(fixed.Intn(100)) * ms)
	},
	"one way": func(n *Node) {
		time.Sleep(ms)
		n.send(1, "Node.Tell", "news")
		n.send(1, "Node.Serve", 0)
		n.send(0, "Node.Tell", "own")
	},
	"unawaited": func(n *Node) {
		for range time.Tick(10 * ms) {
			n.unawaited.Add(1)
			go func() {
				defer n.unawaited.Done()
				_ = n.call(1, 0)
			}()
		}
	},
	"awaited": func(n *Node) {
		for range time.Tick(10 * ms) {
			n.awaited.Add(1)
			go func() {
				defer n.awaited.Done()
				_ = n.call(1, 0)
			}()
		}
	},
	"panic": func(n *Node) {
		time.Sleep(ms)
		panic("on purpose")
	},
	"zero timers": func(n *Node) {
		time.Sleep(ms)
		var again func()
		again = func() { time.AfterFunc(0, again) }
		again()
		go func() {
			for range time.Tick(1) {
			}
		}()
		for {
			<-time.After(0)
		}
	},
	"calls itself": func(n *Node) {
		for time.Sleep(ms); ; {
			_ = n.call(0, 0)
		}
	},
}
