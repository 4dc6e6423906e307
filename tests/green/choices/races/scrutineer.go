//go:build scrutineer

package races

import (
	"os"
	"time"

	"scrutineer/sim"
)

func scrutineer() {
	sim.Assume("the program is " + os.Args[0])
	sim.Main("races", func(sim.Host) sim.Node {
		n, code := &node{}, cases[os.Getenv("CASE")]
		if os.Getenv("IN_START") != "" {
			code(n)
		} else {
			time.AfterFunc(time.Second, func() { code(n) })
		}
		return sim.Node{View: func() sim.Object {
			return sim.Object{"role": "peer", "bad": n.isBad.Load(), "stage": n.stage}
		}}
	}, "cases")
}
