//go:build scrutineer

package election

import (
	"context"
	"net/http"
	"scrutineer/sim"
)

func scrutineer() {
	sim.Main("election", func(h sim.Host) sim.Node {
		node := New(Config{ID: sim.Address(h.Me), Peers: h.PeerAddresses()})
		go node.Run(context.Background())
		go http.ListenAndServe(sim.Address(h.Me), node.Handler())
		return sim.Node{View: func() sim.Object {
			return sim.Object{"role": node.state, "term": node.term, "voted_for": node.votedFor}
		}}
	})
}
