//go:build scrutineer

package election

import "scrutineer/sim"

func scrutineer() {
	loop := sim.Setting("loop", "locked", "the busy loop", "locked", "counting", "flag", "unlocked",
		"sleeping", "thread", "message", "clock", "work", "idle", "office", "apply", "deaf")
	sim.Main("spins", func(h sim.Host) sim.Node {
		disk := &simStore{}
		h.Load(disk)
		node := NewNode(sim.Address(h.Me), h.PeerAddresses(), disk, loop())
		sim.Register(node)
		go node.Run()
		return sim.Node{
			View: func() sim.Object {
				return sim.Object{"role": node.role, "term": node.term, "voted_for": node.votedFor}
			},
			Disk: func() any { return disk },
		}
	})
}

type simStore struct {
	savedTerm     int
	savedVotedFor string
}

func (t *simStore) Load() (int, string) { return t.savedTerm, t.savedVotedFor }

func (t *simStore) Save(value1 int, value2 string) {
	t.savedTerm = value1
	t.savedVotedFor = value2
	sim.CrashPoint()
}
