//go:build scrutineer

package disk

import "scrutineer/sim"

func scrutineer() {
	sim.Main("disk", func(h sim.Host) sim.Node {
		n := &Node{me: h.Me, size: h.N}
		n.send = func(to int, note Note) { sim.Send(to, "Node.Take", note) }
		n.load()
		sim.Register(n)
		go n.run()
		return sim.Node{View: func() sim.Object {
			return sim.Object{"role": n.role, "term": n.term}
		}}
	})
}
