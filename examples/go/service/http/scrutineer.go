//go:build scrutineer

package main

import "scrutineer/sim"

func scrutineer() {
	sim.Main("service", func(h sim.Host) sim.Node {
		node := start("data", sim.Address(h.Me), h.PeerAddresses())
		return sim.Node{View: func() sim.Object {
			role, state := node.Status()
			return sim.Object{"role": role, "term": state.Term, "voted_for": state.VotedFor}
		}}
	})
}
