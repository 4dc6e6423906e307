//go:build scrutineer

// A worker takes a lock for each job, and has no flag.
package billing

import (
	"context"
	"time"

	"scrutineer/sim"
)

type worker struct{ length time.Duration }

func (w *worker) bill() {
	if w.length > 0 {
		time.Sleep(w.length)
	}
}

func scrutineer() {
	store := sim.UseStore(sim.StoreOptions{})
	mistake := sim.Setting("mistake", "none", "the planted bug", "none", "long", "ignores")
	sim.Main("jobs", func(h sim.Host) sim.Node {
		w, ctx, me := &worker{}, context.Background(), sim.Address(h.Me)
		if mistake() == "long" {
			w.length = 4 * time.Second
		}
		go func() {
			for ; ; time.Sleep(time.Second) {
				if has, _ := store.SetIfAbsent(ctx, "job", me, 2*time.Second); has || mistake() == "ignores" {
					w.bill()
					store.DeleteIfEqual(ctx, "job", me)
				}
			}
		}()
		return sim.Node{Work: []any{(*worker).bill}}
	})
}
