//go:build scrutineer

package main

import (
	"context"
	redis "github.com/redis/go-redis/v9"
	"os/signal"
	"scrutineer/sim"
	"syscall"
)

func scrutineer() {
	sim.UseRedis(sim.StoreOptions{})
	sim.Main("lock", func(h sim.Host) sim.Node {
		node := NewElector(
			redis.NewClient(&redis.Options{Addr: "127.0.0.1:16399"}),
			sim.Address(h.Me),
		)
		ctx, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		go node.Run(ctx)
		return sim.Node{
			View: func() sim.Object {
				return sim.Object{"role": node.leader.Load()}
			},
		}
	})
}
