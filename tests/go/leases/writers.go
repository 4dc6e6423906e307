//go:build scrutineer

// Ways to fence a write, right and wrong.

package leases

import (
	"fmt"
	"time"
)

// eachGrant calls `work` with each token that the node gets.
func (n *node) eachGrant(work func(token int64)) {
	var until time.Time
	n.leads = func() bool { return time.Now().Before(until) }
	go func() {
		for {
			asked := time.Now()
			if token, _ := n.store.Acquire(background, "lock", n.name, pause); token > 0 {
				until = asked.Add(pause)
				work(token)
			}
			time.Sleep(pause)
			until = time.Time{}
		}
	}()
}

func (n *node) write(token int64) { _, _ = n.store.SetFenced(background, "data/a", "x", token) }

func init() {
	clients["constant_token"] = func(n *node) { n.eachGrant(func(int64) { n.write(1) }) }
	clients["compares_then_writes"] = func(n *node) {
		n.eachGrant(func(token int64) {
			last, err := n.store.Get(background, "data/a")
			if err == nil && last <= fmt.Sprint(token) {
				_ = n.store.Set(background, "data/a", fmt.Sprint(token), 0)
			}
		})
	}
	// With its third grant, a node still writes with the first token.
	clients["slow_writer"] = func(n *node) {
		var first int64
		n.eachGrant(func(token int64) {
			if first == 0 {
				first = token
			}
			n.write(first)
		})
	}
	clients["token_on_disk"] = func(n *node) {
		var saved int64
		n.Disk = func() any { return saved }
		if n.host.Load(&saved); saved > 0 {
			go n.write(saved)
			return
		}
		n.eachGrant(func(token int64) {
			saved = token
			n.write(token)
		})
	}
}
