//go:build scrutineer

package voter

import "scrutineer/sim"

func scrutineer() {
	sim.Main("voter", func(h sim.Host) sim.Node {
		v := &Voter{ask: func() (granted bool) {
			return sim.Call((h.Me+1)%h.N, "Voter.Vote", 0, &granted) == nil && granted
		}}
		sim.Register(v)
		go v.Run()
		return sim.Node{View: func() sim.Object { return sim.Object{"role": sim.Role(v.leads)} }}
	})
}
