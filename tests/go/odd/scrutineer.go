//go:build scrutineer

// Small nodes that each do one odd thing. The variable ODD names it, so one build serves all tests.
// The view shows only `seen`, and a node sets that to "bad" where a test wants to know of it.
package odd

import (
	"os"

	"scrutineer/sim"
)

type node struct {
	sim.Node
	host sim.Host
	seen string
}

var oddities = map[string]func(*node){}

func scrutineer() {
	sim.Main("odd", func(h sim.Host) sim.Node {
		n := &node{host: h}
		n.View = func() sim.Object { return sim.Object{"seen": n.seen} }
		oddities[os.Getenv("ODD")](n)
		return n.Node
	}, "oddities", "statistics", "*.csv")
}
