//go:build scrutineer

// Two bugs break the same property at the same line: a vote is not recorded, and there is a race.

package election

import "scrutineer/sim"

func scrutineer() {
	fixed := sim.Setting("fixed", false, "mend the race")
	plain := sim.Setting("plain", true, "the other bug: a vote is not recorded")
	sim.Main("two-bugs", func(h sim.Host) sim.Node {
		disk := [2]int{0, -1}
		h.Load(&disk)
		n := &Node{me: h.Me, peers: h.Peers, term: disk[0], vote: disk[1], plain: plain(), race: !fixed(),
			call: func(peer int, ask Ask) (granted bool) {
				return sim.Call(peer, "Node.Hear", ask, &granted) == nil && granted
			}}
		sim.Register(n)
		go n.Run()
		return sim.Node{
			View: func() sim.Object { return sim.Object{"role": n.leader, "term": n.term, "voted_for": n.vote} },
			Disk: func() any { return [2]int{n.term, n.vote} },
		}
	})
}
