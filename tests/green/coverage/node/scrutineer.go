//go:build scrutineer

package node

import "scrutineer/sim"

func scrutineer() {
	sim.Main("coverage", func(h sim.Host) sim.Node {
		sim.Replace(save, func() error { return nil })
		n := &Node{}
		sim.Register(n)
		go n.Run(func() (isGranted bool) {
			return sim.Call(h.Peers[0], "Node.Vote", 0, &isGranted) == nil && isGranted
		})
		return sim.Node{View: func() sim.Object { return sim.Object{"role": n.Leads(), "term": 1} }}
	})
}
