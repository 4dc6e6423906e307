//go:build scrutineer

// Package node has one leader if each turn of a loop has its own variable. If they share it, all
// nodes lead.
package node

import (
	"time"

	"scrutineer/sim"
)

func scrutineer() {
	sim.Main("versions", func(h sim.Host) sim.Node {
		leads, term, tasks := false, 0, make(chan func())
		go func() {
			for task := range tasks {
				task()
			}
		}()
		var claims []func()
		for rank := 0; rank < h.N; rank++ {
			claims = append(claims, func() { leads, term = rank == 0 || rank == h.N, 1 })
		}
		time.AfterFunc(time.Second, func() { tasks <- claims[h.Me] })
		return sim.Node{View: func() sim.Object { return sim.Object{"role": leads, "term": term} }}
	})
}
