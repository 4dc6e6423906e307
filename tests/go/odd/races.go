//go:build scrutineer

package odd

import (
	"sync"
	"time"
)

// later runs f after the first timeout.
func later(f func()) { time.AfterFunc(time.Second, f) }

func (n *node) expect(isFine bool) {
	if !isFine {
		n.seen = "bad"
	}
}

func init() {
	oddities["go"] = func(n *node) {
		later(func() {
			isReady := false
			go func() { isReady = true }()
			go func() { n.expect(isReady) }()
		})
	}
	oddities["lock"] = func(n *node) {
		var mu sync.Mutex
		balance := 1
		spend := func() {
			mu.Lock()
			has := balance > 0
			mu.Unlock()
			mu.Lock()
			defer mu.Unlock()
			if has {
				balance--
			}
			n.expect(balance >= 0)
		}
		later(func() {
			go spend()
			go spend()
		})
	}
	oddities["select"] = func(n *node) {
		later(func() {
			work, stop := make(chan int, 1), make(chan int, 1)
			work <- 1
			stop <- 1
			select {
			case <-stop:
			case <-work:
				n.expect(false)
			}
		})
	}
	oddities["timer"] = func(n *node) {
		go func() {
			select {
			case <-time.After(time.Second):
			case <-time.After(time.Minute):
				n.expect(false)
			}
		}()
	}
	oddities["send"] = func(n *node) {
		work, isTaken := make(chan func()), false
		go func() {
			for f := range work {
				f()
			}
		}()
		take := func() {
			isFree := make(chan bool, 1)
			work <- func() { isFree <- !isTaken }
			if <-isFree {
				work <- func() { n.expect(!isTaken); isTaken = true }
			}
		}
		time.AfterFunc(time.Second, func() { n.tick(false); take() })
		time.AfterFunc(time.Minute, take)
	}
	// A short sleep ends long after it should.
	oddities["pause"] = func(n *node) {
		go func() {
			before := time.Now()
			time.Sleep(time.Millisecond)
			n.expect(time.Since(before) < time.Second)
		}()
	}
	oddities["deadlock"] = func(n *node) {
		var first, second sync.Mutex
		both := func(a, b *sync.Mutex) {
			a.Lock()
			time.Sleep(time.Second)
			b.Lock()
		}
		go both(&first, &second)
		go both(&second, &first)
	}
	oddities["reads twice"] = func(n *node) {
		var mu sync.RWMutex
		go func() {
			mu.RLock()
			time.Sleep(time.Second)
			mu.RLock()
		}()
		go mu.Lock()
	}
	// This is no deadlock, although the parent waits for a lock that it has taken.
	oddities["hands over"] = func(n *node) {
		var mu sync.Mutex
		later(func() {
			mu.Lock()
			go func() {
				defer mu.Unlock()
				time.Sleep(time.Second)
			}()
			mu.Lock()
			n.seen = "done"
		})
	}
}
