//go:build scrutineer

package app

import "scrutineer/sim"

func scrutineer() {
	sim.Main("escapes", func(h sim.Host) sim.Node {
		n := &Node{role: "follower"}
		go n.Run(h.Me == 0)
		return sim.Node{View: func() sim.Object { return sim.Object{"role": n.role, "term": 1} }}
	})
}
