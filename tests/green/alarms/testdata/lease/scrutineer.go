//go:build scrutineer

package lease

import (
	"os"

	"scrutineer/sim"
)

func scrutineer() {
	store := sim.UseStore(sim.StoreOptions{})
	sim.Assume("the program is <" + os.Args[0] + ">")
	isLate := os.Getenv("LATE") != ""
	if os.Getenv("MAY_EXIT") != "" {
		sim.MayExit()
	}
	sim.Main("lease", func(sim.Host) sim.Node {
		n, start := &Node{id: ids[os.Getenv("ID")](), store: store}, starts[os.Getenv("START")]
		if !isLate {
			start(n)
		}
		go func() {
			if isLate {
				start(n)
			}
			n.Run()
		}()
		return sim.Node{View: func() sim.Object { return sim.Object{"role": n.Leads()} }}
	}, "ids", "starts")
}
