//go:build scrutineer

package store

import (
	"github.com/hashicorp/raft"
	"scrutineer/sim"
)

func scrutineer() {
	fixed := sim.Setting("fixed", false, "wait for a barrier before the first read")
	sim.Main("store", func(h sim.Host) sim.Node {
		var r *raft.Raft
		go func() { r = Open(sim.Address(h.Me), fixed()) }()
		return sim.Node{View: sim.RaftView,
			Put: func(value string) error {
				if r == nil {
					return raft.ErrNotLeader
				}
				return r.Apply([]byte(value), 0).Error()
			},
			Get: func() (string, error) {
				if r == nil {
					return "", raft.ErrNotLeader
				}
				return load().Value, nil
			}}
	})
}
