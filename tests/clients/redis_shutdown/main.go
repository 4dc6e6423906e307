// At SIGTERM even a follower deletes the key. Only a third server can then take it.
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"
)

const (
	key   = "jobs:leader"
	ttl   = 15 * time.Second
	every = 5 * time.Second
)

var renew = redis.NewScript(`if redis.call("get", KEYS[1]) == ARGV[1] then
	return redis.call("pexpire", KEYS[1], ARGV[2]) end return 0`)

type Elector struct {
	rdb    *redis.Client
	id     string
	leader atomic.Bool
}

func NewElector(rdb *redis.Client, id string) *Elector { return &Elector{rdb: rdb, id: id} }

func (e *Elector) IsLeader() bool { return e.leader.Load() }

func (e *Elector) step(ctx context.Context) {
	if !e.IsLeader() {
		ok, err := e.rdb.SetNX(ctx, key, e.id, ttl).Result()
		e.leader.Store(err == nil && ok)
		return
	}
	n, err := renew.Run(ctx, e.rdb, []string{key}, e.id, ttl.Milliseconds()).Int()
	if err != nil {
		log.Printf("renew: %v", err)
	}
	e.leader.Store(n == 1)
}

func (e *Elector) Run(ctx context.Context) {
	t := time.NewTicker(every)
	defer t.Stop()
	for {
		e.step(ctx)
		select {
		case <-ctx.Done():
			e.leader.Store(false)
			e.rdb.Del(context.Background(), key)
			return
		case <-t.C:
		}
	}
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	id, _ := os.Hostname()
	NewElector(redis.NewClient(&redis.Options{Addr: "127.0.0.1:16399"}), id).Run(ctx)
}
