//go:build scrutineer

package main

import (
	"fmt"
	"os"
	"time"

	"scrutineer/sim"
)

func scrutineer() {
	sim.UseKubernetes(sim.StoreOptions{})
	leases := sim.Setting("lease", 15, "LeaseDuration in seconds")
	deadlines := sim.Setting("deadline", 10, "RenewDeadline in seconds")
	retries := sim.Setting("retry", 2, "RetryPeriod in seconds")
	longer := sim.Setting("longer", 0, "seconds that each further node adds to the first two")
	drains := sim.Setting("drain", 0, "seconds that the leader's last job takes")
	releases := sim.Setting("release", false, "ReleaseOnCancel")
	seconds := func(n int) time.Duration { return time.Duration(n) * time.Second }
	sim.Main("client-go", func(h sim.Host) sim.Node {
		*lease, *deadline = seconds(leases()+h.Me*longer()), seconds(deadlines()+h.Me*longer())
		*retry, *drain, *release = seconds(retries()), seconds(drains()), releases()
		os.Setenv("POD_NAME", fmt.Sprint("n", h.Me+1))
		go main()
		return sim.Node{View: func() sim.Object { return sim.Object{"role": sim.Leads()} }}
	})
}
