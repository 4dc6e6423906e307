//go:build scrutineer

package lease

import (
	"time"

	"scrutineer/sim"
)

func scrutineer() {
	sim.UseRedis(sim.StoreOptions{})
	trust := sim.Setting("trust", 4, "the seconds for which a node leads after a renewal")
	sim.Main("unknown-client", func(h sim.Host) sim.Node {
		var until time.Time
		go Run(sim.Address(h.Me), time.Duration(trust())*time.Second, &until)
		return sim.Node{View: func() sim.Object { return sim.Object{"role": time.Now().Before(until)} }}
	})
}
