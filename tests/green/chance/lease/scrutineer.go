//go:build scrutineer

// Clients of a lease that leave something to chance. The variable CASE names one.
package lease

import (
	"context"
	"os"
	"time"

	"scrutineer/sim"
)

type node struct {
	host  sim.Host
	store sim.Store
	until time.Time
	leads bool
	seen  any
}

var (
	cases      = map[string]func(*node){}
	background = context.Background()
)

func (n *node) take(id string, ttl time.Duration) bool {
	isTaken, _ := n.store.SetIfAbsent(background, "lock", id, ttl)
	return isTaken
}

func scrutineer() {
	store := sim.UseStore(sim.StoreOptions{})
	sim.Assume("the program is " + os.Args[0]) // the tests also talk to it themselves
	sim.Main("chance", func(h sim.Host) sim.Node {
		n := &node{host: h, store: store, seen: ""}
		cases[os.Getenv("CASE")](n)
		return sim.Node{View: func() sim.Object {
			return sim.Object{"role": n.leads || time.Now().Before(n.until), "seen": n.seen}
		}}
	}, "cases")
}
