//go:build scrutineer

package elector

import (
	"os"
	"sort"
	"time"

	"github.com/redis/go-redis/v9"

	"example.com/elector/probe"
	"scrutineer/sim"
)

func scrutineer() {
	sim.UseRedis(sim.StoreOptions{Lease: os.Getenv("LEASE"), Protected: os.Getenv("PROTECTED")})
	sim.Assume("the program is <" + os.Args[0] + ">")
	var names []string
	for name := range cases {
		names = append(names, name)
	}
	sort.Strings(names)
	name := sim.Setting("case", "sound", "what the node does", names...)
	round, rounds := sim.Setting("round", 0, "of the probe, from 1 on", 0, 9999), probe.Rounds()
	sim.Main("redis-cases", func(h sim.Host) sim.Node {
		if round() > 0 {
			steps, seen := rounds[round()-1], ""
			go func() { seen = probe.Play(redis.Options{ReadTimeout: 20 * time.Second}, steps) }()
			return sim.Node{View: func() sim.Object { return sim.Object{"seen": seen} }}
		}
		n := &node{name: sim.Address(h.Me), client: clientOf("redis:6379")}
		go cases[name()](n)
		return sim.Node{View: func() sim.Object {
			return sim.Object{"role": time.Now().Before(n.until)}
		}}
	}, "cases", "steps", "results")
}
