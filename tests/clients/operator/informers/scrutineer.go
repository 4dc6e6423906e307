//go:build scrutineer

package main

import "scrutineer/sim"

func scrutineer() {
	sim.UseKubernetes(sim.StoreOptions{Objects: []string{"settings.json"}})
	sim.MayExit()
	sim.Main("informers", func(sim.Host) sim.Node {
		go main()
		return sim.Node{View: func() sim.Object { return sim.Object{"role": sim.Leads()} }}
	})
}
