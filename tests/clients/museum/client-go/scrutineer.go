//go:build scrutineer

package main

import "scrutineer/sim"

func scrutineer() {
	sim.UseKubernetes(sim.StoreOptions{})
	sim.MayExit()
	sim.Main("worker", func(sim.Host) sim.Node {
		go main()
		return sim.Node{View: func() sim.Object {
			return sim.Object{"role": leads.Load() && !isEnding.Load()}
		}}
	})
}
