//go:build scrutineer

package timed

import (
	"os"

	"scrutineer/sim"
)

func scrutineer() {
	sim.Assume("the program is " + os.Args[0]) // the tests talk to it themselves
	sim.Main("timed", func(h sim.Host) sim.Node {
		n := &Node{send: sim.Send, call: func(peer int, value int64) error {
			return sim.Call(peer, "Node.Serve", value, nil)
		}}
		sim.Register(n)
		go cases[os.Getenv("CASE")](n)
		return sim.Node{Write: func(value string) { n.note(value) }, View: func() sim.Object {
			return sim.Object{"role": "leader", "seen": append([]string{}, n.seen...)}
		}}
	})
}
