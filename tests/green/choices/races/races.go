// Package races has small pieces of concurrent code. Each one may or may not set `isBad`.
package races

import (
	"context"
	"fmt"
	"log"
	"math/rand"
	"sync"
	"sync/atomic"
	"time"
)

type node struct {
	isBad atomic.Bool
	count atomic.Int32
	mu    sync.Mutex
	stage int // the view shows it
}

func (n *node) expect(isFine bool) {
	if !isFine {
		n.isBad.Store(true)
	}
}

func (n *node) String() string { return fmt.Sprint(n.count.Load()) }

func twice(f func()) {
	go f()
	go f()
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

var cases = map[string]func(*node){
	"atomics": func(n *node) {
		twice(func() {
			log.Print(n)
			if n.count.Load() == 0 {
				n.expect(n.count.Add(1) == 1)
			}
		})
	},
	"lost signal": func(n *node) {
		ready, wake := make(chan int, 1), make(chan int)
		go func() { ready <- 1; <-wake }()
		<-ready
		select {
		case wake <- 1:
		default:
			n.expect(false)
		}
	},
	"deferred close": func(n *node) {
		result, done := make(chan int, 1), make(chan struct{})
		go func() { defer close(done); result <- 1 }()
		<-result
		n.expect(isClosed(done))
	},
	"cancel": func(n *node) {
		result := make(chan int, 1)
		ctx, cancel := context.WithCancel(context.Background())
		go func() { result <- 1; cancel() }()
		<-result
		n.expect(ctx.Err() != nil)
	},
	"TryLock": func(n *node) {
		go func() { n.mu.Lock(); defer n.mu.Unlock() }()
		go func() { n.expect(n.mu.TryLock()) }()
	},
	"fifth visit": func(n *node) {
		turns := 0
		go func() { n.mu.Lock(); n.expect(turns != 5); n.mu.Unlock() }()
		for k := 0; k < 7; k++ {
			n.mu.Lock()
			turns++
			n.mu.Unlock()
		}
	},
	"two selects": func(n *node) {
		done, seconds := make(chan int), 0
		close(done)
		for k := 0; k < 2; k++ {
			select {
			case <-done:
			case <-done:
				seconds++
			}
		}
		n.expect(seconds < 2)
	},
	"order of goroutines": func(n *node) {
		go func() { n.count.Store(1) }()
		go func() { n.expect(n.count.Load() == 1) }()
	},
	"select in a change": func(n *node) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.stage++
		result, done := make(chan int, 1), make(chan int)
		go func() { result <- 1; close(done) }()
		select {
		case <-result:
		case <-done:
			n.expect(false)
		}
	},
	"atomic in a change": func(n *node) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.stage++
		go func() { n.count.Store(7) }()
		n.expect(n.count.Load() == 0)
	},
	"second case": func(n *node) {
		done := make(chan int)
		close(done)
		select {
		case <-done:
		case <-done:
			n.expect(false)
		}
	},

	// These are correct.
	"queue of a Cond": func(n *node) {
		cond, joined, waiters := sync.NewCond(&n.mu), make(chan int, 2), 0
		wait := func() {
			n.mu.Lock()
			waiters++
			place := waiters
			joined <- 1
			cond.Wait()
			n.expect(place == 1)
			n.mu.Unlock()
		}
		twice(wait)
		<-joined
		<-joined
		n.mu.Lock()
		cond.Signal()
		n.mu.Unlock()
	},
	"order of a buffer": func(n *node) {
		values := make(chan int, 1)
		values <- 1
		twice(func() { values <- 2 })
		n.expect(<-values == 1)
	},
	"Once": func(n *node) {
		var once sync.Once
		twice(func() {
			once.Do(func() { n.count.Add(1); n.count.Add(1) })
			n.expect(n.count.Load() == 2)
		})
	},

	// These meet a fixed choice.
	"half done": func(n *node) { n.isBad.Store(true); n.isBad.Store(false) },
	"statement": func(n *node) { n.count.Store(n.count.Load() + 1) },
	"callback":  func(n *node) { n.count.Add(1); _ = fmt.Sprint(n) },
	"number":    func(n *node) { n.expect(rand.Intn(10) > 0) },
	"shuffle":   func(*node) { rand.Perm(3) },
	"id":        func(*node) { rand.Int63() },
	"map": func(*node) {
		for range map[int]int{1: 1} {
		}
		for range map[int]int{1: 1, 2: 2} {
		}
	},
	"pool": func(*node) {
		pool, used := sync.Pool{}, 1
		pool.Put(&used)
		pool.Get()
	},
	"timers": func(*node) { twice(func() { <-time.After(time.Second) }) },
	"long step": func(n *node) {
		for k := 0; k < 20; k++ {
			n.count.Add(2)
		}
	},
}
