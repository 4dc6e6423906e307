//go:build scrutineer

// Small nodes that meet a race, a failure, a signal or their end. The variable CASE names one, and
// FIXED=1 takes its correct twin. A node sets `seen` to "bad" where its bug shows.
package main

import (
	"os"
	"strings"
	"time"

	"scrutineer/sim"
)

type node struct {
	sim.Node
	me   int
	seen string
}

var (
	cases   = map[string]func(*node){}
	isFixed = os.Getenv("FIXED") != ""
)

func (n *node) expect(isFine bool) {
	if !isFine {
		n.seen = "bad"
	}
}

// later runs f after the first timeout.
func later(f func()) {
	go func() {
		time.Sleep(time.Second)
		f()
	}()
}

func scrutineer() {
	if texts, isSet := os.LookupEnv("MAY_EXIT"); isSet {
		sim.MayExit(strings.Fields(texts)...)
	}
	sim.Main("events", func(h sim.Host) sim.Node {
		n := &node{me: h.Me}
		n.View = func() sim.Object { return sim.Object{"seen": n.seen} }
		if os.Getenv("CASE") == "setup" {
			n.expect(os.WriteFile("settings", []byte("1"), 0o600) == nil)
			later(func() { n.expect(os.WriteFile("times.csv", []byte("1"), 0o600) == nil) })
		} else {
			cases[os.Getenv("CASE")](n)
		}
		return n.Node
	}, "cases", "*.csv")
}
