//go:build scrutineer

package main

import (
	"net/rpc"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// A Ballot can be taken once. `isTaken` is the test, and `take` the write.
type Ballot struct {
	n       *node
	mu      sync.Mutex
	outer   func(from int) sync.Locker
	isTaken func() bool
	take    func()
	takers  int
}

var globalFlag bool

func (b *Ballot) lockedTest() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.takers > 0
}

func (b *Ballot) grant(wasTaken bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !wasTaken && !(isFixed && b.takers > 0) {
		b.n.expect(b.takers == 0)
		b.takers = 1
		b.take()
	}
}

func (b *Ballot) Early(int, *bool) error {
	b.grant(b.isTaken())
	return nil
}

func (b *Ballot) Nested(from int, _ *bool) error {
	outer := b.outer(from)
	outer.Lock()
	defer outer.Unlock()
	b.grant(b.lockedTest())
	return nil
}

func (b *Ballot) Plain(from int, granted *bool) error {
	if from < 0 || b.n == nil {
		return nil
	}
	b.grant(false)
	return nil
}

func (*Ballot) Ping(int, *bool) error { return nil }

// n1 runs f twice at once, with a client of n2.
func (b *Ballot) serve(f func(c *rpc.Client, k int)) {
	_ = rpc.Register(b)
	for k := 0; k < 2 && b.n.me == 0; k++ {
		k := k
		later(func() {
			c, _ := rpc.Dial("tcp", "n2:7000")
			f(c, k)
		})
	}
}

func (b *Ballot) offer(method string) {
	b.serve(func(c *rpc.Client, k int) { _ = c.Call("Ballot."+method, k, nil) })
}

func flagIn(n *node, place string) *Ballot {
	var atom atomic.Bool
	var table sync.Map
	captured, entries := false, map[int]bool{}
	b := &Ballot{n: n, take: func() {
		atom.Store(true)
		table.Store(0, true)
		captured, entries[0], globalFlag = true, true, true
		_ = os.WriteFile("flag", nil, 0o600)
	}}
	b.isTaken = map[string]func() bool{
		"an atomic":  func() bool { return atom.Load() },
		"a sync.Map": func() bool { _, ok := table.Load(0); return ok },
		"a field":    func() bool { return b.takers > 0 },
		"a variable": func() bool { return captured },
		"a map":      func() bool { return entries[0] },
		"a global":   func() bool { return globalFlag },
		"a file":     func() bool { _, err := os.Stat("flag"); return err == nil },
	}[place]
	return b
}

func init() {
	for _, place := range []string{"an atomic", "a sync.Map", "a field", "a variable", "a map",
		"a global", "a file"} {
		place := place
		cases["reads "+place] = func(n *node) { flagIn(n, place).offer("Early") }
	}
	cases["reads nothing"] = func(n *node) { (&Ballot{n: n, take: func() {}}).offer("Plain") }
	cases["reads after a reply"] = func(n *node) {
		b := flagIn(n, "")
		b.serve(func(c *rpc.Client, k int) {
			if c.Call("Ballot.Ping", k, nil) == nil && b.takers == 0 {
				b.grant(false)
			}
		})
	}
	cases["under a shared lock"] = func(n *node) {
		b, shared := flagIn(n, ""), new(sync.RWMutex)
		b.outer = func(int) sync.Locker { return shared.RLocker() }
		b.offer("Nested")
	}
	cases["under a peer's lock"] = func(n *node) {
		b, locks := flagIn(n, ""), new([2]sync.Mutex)
		b.outer = func(from int) sync.Locker { return &locks[from] }
		b.offer("Nested")
	}
	cases["stops too late"] = stopsTooLate
	cases["half done"] = func(n *node) {
		var outer, inner sync.Mutex
		later(func() {
			outer.Lock()
			defer outer.Unlock()
			n.seen = "bad"
			inner.Lock()
			defer inner.Unlock()
			n.seen = "done"
		})
	}
}

func stopsTooLate(n *node) {
	var mu sync.Mutex
	isStopped := false
	timer := time.AfterFunc(time.Second, func() {
		mu.Lock()
		defer mu.Unlock()
		if isFixed && isStopped {
			return
		}
		n.expect(!isStopped)
	})
	go func() {
		time.Sleep(time.Minute)
		mu.Lock()
		defer mu.Unlock()
		timer.Stop()
		isStopped = true
	}()
}
