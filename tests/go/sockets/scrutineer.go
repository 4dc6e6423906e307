//go:build scrutineer

package main

import (
	"strings"

	"scrutineer/sim"
)

func scrutineer() {
	sim.UseRedis(sim.StoreOptions{})
	sim.Main("sockets", func(sim.Host) sim.Node {
		report := ""
		go func() { report = strings.Join(observe(), "\n") }()
		return sim.Node{View: func() sim.Object { return sim.Object{"role": false, "report": report} }}
	})
}
