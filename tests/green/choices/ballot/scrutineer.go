//go:build scrutineer

package ballot

import (
	"os"

	"scrutineer/sim"
)

func scrutineer() {
	sim.Assume("the program is " + os.Args[0])
	waiting := sim.Setting("waiting", "receivers", "how the workers wait", "receivers", "senders",
		"buffer", "full_buffer", "select", "signal", "lock", "cond", "broadcast")
	bothNote := sim.Setting("mended", false, "both workers note a vote")
	sim.Main("ballot", func(h sim.Host) sim.Node {
		m := Start(h.PeerAddresses(), waiting(), bothNote())
		sim.Register(m)
		return sim.Node{View: func() sim.Object {
			return sim.Object{"role": m.leads, "term": m.Round}
		}}
	})
}
