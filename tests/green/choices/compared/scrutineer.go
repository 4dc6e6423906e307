//go:build scrutineer

package main

import (
	"os"
	"time"

	"scrutineer/sim"
)

func perturb() {}

func main() {}

// A client's write puts the outcome into the view, if the program has come to its end.
func scrutineer() {
	sim.Assume("the program is " + os.Args[0])
	number := sim.Setting("program", 0, "which program runs", 0, 999)
	sim.Main("compared", func(sim.Host) sim.Node {
		w, outcome := newWorld(), "none"
		time.AfterFunc(time.Second, func() { programs[number()](w) })
		return sim.Node{
			View: func() sim.Object { return sim.Object{"role": "leader", "outcome": outcome} },
			Write: func(string) {
				if sim.IsQuiet() {
					outcome = w.outcome()
				}
			}}
	}, "programs")
}
