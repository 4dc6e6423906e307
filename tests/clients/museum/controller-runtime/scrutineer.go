//go:build scrutineer

// This is the draft for examples/go/operator, whose files the test adds.
package main

import (
	"os"

	"scrutineer/sim"
)

func scrutineer() {
	sim.UseKubernetes(sim.StoreOptions{Objects: []string{"config/crd/bases", "config/samples"}})
	sim.MayExit()
	sim.BeforeInit(func(sim.Host) { os.Args = []string{"manager", "--leader-elect"} })
	sim.Main("billing", func(sim.Host) sim.Node {
		go main()
		return sim.Node{View: func() sim.Object { return sim.Object{"role": sim.Role(sim.Leads())} }}
	})
}
