//go:build scrutineer

package simulated

import "scrutineer/sim"

func scrutineer() {
	names := []string{"replicators", "overtaking", "halves", "rpc", "http", "files", "slow"}
	name := sim.Setting("case", names[0], "the code that the node runs", names...)
	sim.Main("simulated", func(h sim.Host) sim.Node {
		n := &Node{peers: h.Peers}
		n.call = func(peer, term int) { _ = sim.Call(peer, "Node.Raise", term, new(int)) }
		n.start(name())
		return sim.Node{Write: n.note, View: func() sim.Object {
			return sim.Object{"role": true, "term": n.term, "copy": n.copy, "seen": n.seen}
		}}
	})
}
