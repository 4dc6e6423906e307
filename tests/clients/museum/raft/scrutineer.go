//go:build scrutineer

package main

import "scrutineer/sim"

func scrutineer() {
	sim.Main("log", func(h sim.Host) sim.Node {
		node := open(sim.Address(h.Me), h.Addresses())
		return sim.Node{View: sim.RaftView, Write: func(value string) { node.Apply([]byte(value), 0) }}
	})
}
