//go:build scrutineer

package worker

import (
	"context"
	"fmt"

	"scrutineer/sim"
)

func scrutineer() {
	sim.UseEtcd(sim.StoreOptions{Lease: electionKey, Protected: ledgerKey})
	ttl := sim.Setting("ttl", 2, "the seconds for which a session lasts without a keep-alive", 2, 60)
	guarded := sim.Setting("guarded", true, "a write compares the revision of the leader's key")
	sim.Main("etcd-election", func(h sim.Host) sim.Node {
		w := &Worker{Name: fmt.Sprint("n", h.Me+1), TTL: ttl(), Guarded: guarded()}
		hasEnded := false
		go func() {
			_ = w.Run(context.Background(), "etcd:2379")
			hasEnded = true
		}()
		return sim.Node{View: func() sim.Object {
			if hasEnded { // recovery then restarts it
				return sim.Object{"role": "exited"}
			}
			return sim.Object{"role": w.Leads()}
		}}
	})
}
