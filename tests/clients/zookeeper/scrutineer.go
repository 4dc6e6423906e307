//go:build scrutineer

package main

import "scrutineer/sim"

func scrutineer() {
	sim.UseZooKeeper(sim.StoreOptions{Lease: "/leader"})
	sim.Main("go-zookeeper", func(sim.Host) sim.Node {
		e := NewElector([]string{"zookeeper:2181"})
		go e.Run()
		return sim.Node{View: func() sim.Object { return sim.Object{"role": e.IsLeader()} }}
	})
}
