//go:build scrutineer

package main

import (
	"time"

	"scrutineer/sim"
)

func scrutineer() {
	sim.UseRedis(sim.StoreOptions{})
	sim.MayExit()
	sim.Main("worker", func(sim.Host) sim.Node {
		go main()
		return sim.Node{View: func() sim.Object { return sim.Object{"role": time.Now().Before(until)} }}
	})
}
