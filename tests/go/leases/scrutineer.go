//go:build scrutineer

// Small clients of the store. The program's argument names one, so one build serves all tests.
package leases

import (
	"context"
	"os"
	"strings"
	"time"

	"scrutineer/sim"
)

const (
	lease = 3 * time.Second
	pause = time.Second
)

type node struct {
	sim.Node
	host  sim.Host
	name  string
	store sim.Store
	leads func() bool
	seen  string // for a question
}

var (
	clients    = map[string]func(*node){}
	background = context.Background()
)

func scrutineer() {
	options := map[string]sim.StoreOptions{
		"fencing":   {Lease: "lock", Protected: "data/", Memory: pause},
		"forgetful": {Memory: time.Second},
		"fine":      {Tick: 500 * time.Millisecond},
		"half":      {Lease: "lock"},
	}
	kind, client, hasKind := strings.Cut(os.Args[1], ":")
	if !hasKind {
		client = kind
	}
	store := sim.UseStore(options[kind])
	sim.Main("leases", func(h sim.Host) sim.Node {
		n := &node{host: h, name: sim.Address(h.Me), store: store, leads: func() bool { return false }}
		n.View = func() sim.Object { return sim.Object{"role": n.leads(), "seen": n.seen} }
		clients[client](n)
		return n.Node
	}, "clients")
}
