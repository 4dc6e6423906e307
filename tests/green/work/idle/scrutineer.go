//go:build scrutineer

// A leader's work has one of three shapes. With the mistake, some leader does not do it.
package billing

import (
	"context"
	"time"

	"scrutineer/sim"
)

type service struct{ leads, hasLed bool }

func (s *service) bill() {}

func (s *service) serve() {
	for s.leads {
		time.Sleep(time.Second)
	}
}

func scrutineer() {
	store := sim.UseStore(sim.StoreOptions{})
	shape := sim.Setting("shape", "repeats", "when the work runs", "repeats", "stays", "once")
	mistake := sim.Setting("mistake", false, "only a first leadership has work")
	stopFails := sim.Setting("stop_fails", false, "an operator may call stop, which fails")
	sim.Main("idle", func(h sim.Host) sim.Node {
		s, ctx, me := &service{}, context.Background(), sim.Address(h.Me)
		go func() {
			for ; ; time.Sleep(time.Second) {
				holds, _ := store.CompareAndSet(ctx, "leader", me, me, 4*time.Second)
				if !holds {
					holds, _ = store.SetIfAbsent(ctx, "leader", me, 4*time.Second)
				}
				isNew := holds && !s.leads
				s.hasLed = s.hasLed || s.leads && !holds
				switch s.leads = holds; {
				case !holds || s.hasLed && mistake():
				case shape() == "stays" && isNew:
					go s.serve()
				case shape() == "repeats" || isNew:
					s.bill()
				}
			}
		}()
		operations := map[string]any{}
		if stopFails() {
			operations["stop"] = func() error { return context.Canceled }
		}
		return sim.Node{View: func() sim.Object { return sim.Object{"role": s.leads} },
			Work: []any{s.bill, s.serve}, Operations: operations}
	})
}
