//go:build scrutineer

package elector

import (
	"context"
	"time"

	"scrutineer/sim"
)

func scrutineer() {
	sim.UseRedis(sim.StoreOptions{})
	lock := sim.Setting("lock", "redislock", "the kind of lock", "redislock", "redsync", "setnx")
	ttl := sim.Setting("ttl", 4, "the seconds for which the key lasts", 1, 60)
	retries := sim.Setting("retries", true, "go-redis repeats a failed command, as by default")
	asksClock := sim.Setting("asks_clock", false, "a leader steps down when its ttl is over")
	sim.Main("redis", func(h sim.Host) sim.Node {
		config := Config{Address: "redis:6379", Name: sim.Address(h.Me), Lock: lock(),
			TTL: time.Duration(ttl()) * time.Second, AsksClock: asksClock()}
		if !retries() {
			config.MaxRetries = -1
		}
		e := New(config)
		go e.Run(context.Background())
		return sim.Node{View: func() sim.Object { return sim.Object{"role": e.Leads()} }}
	})
}
