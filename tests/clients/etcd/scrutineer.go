//go:build scrutineer

package main

import (
	"fmt"
	"os"
	"sort"

	"scrutineer/sim"
)

func scrutineer() {
	sim.UseEtcd(sim.StoreOptions{})
	sim.Assume("the program is <" + os.Args[0] + ">") // for the test, which also runs it directly
	names := []string{"compare", "read", "write"}
	for name := range new(node).cases() {
		names = append(names, name)
	}
	sort.Strings(names)
	chosen := sim.Setting("case", "compare", "what each node does", names...)
	errs := sim.Setting("errs", false, "it makes its mistake")
	seed := sim.Setting("calls", 0, "the seed of the calls to compare", 0, 1000)
	compacts := sim.Setting("compacts", false, "the calls to compare include a compaction")
	sim.Main("etcd-cases", func(h sim.Host) sim.Node {
		n := &node{Client: connect("etcd:2379"), name: fmt.Sprint("n", h.Me+1), errs: errs()}
		if n.cases()[chosen()] != nil {
			go n.cases()[chosen()]()
			return sim.Node{View: func() sim.Object { return sim.Object{"role": n.leads} }}
		}
		var said []string
		go func() {
			if chosen() != "compare" {
				said = []string{errorOf(n.Client, chosen())}
				return
			}
			compare(n.Client, seed(), compacts())
			said = lines
		}()
		return sim.Node{View: func() sim.Object { return sim.Object{"role": false, "lines": said} }}
	}, "lines")
}
