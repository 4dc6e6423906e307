// A worker that waits for redsync's mutex, renews it, and frees it when it stops.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/gomodule/redigo/redis"
)

const expiry = 8 * time.Second

var until time.Time

func newPool() *redis.Pool {
	return &redis.Pool{MaxIdle: 1, Dial: func() (redis.Conn, error) {
		return redis.Dial("tcp", "redis:6379", redis.DialConnectTimeout(time.Second),
			redis.DialReadTimeout(time.Second), redis.DialWriteTimeout(time.Second))
	}}
}

func rest(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(expiry / 4):
		return true
	}
}

// lead rides out a renewal that fails, since the mutex is still good until its expiry.
func lead(ctx context.Context, m mutex) {
	for time.Now().Before(until) && rest(ctx) {
		if begin := time.Now(); m.extend() {
			until = begin.Add(expiry)
		}
	}
	until = time.Time{}
	m.unlock()
}

func main() {
	ctx, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	for m := newMutex(); ctx.Err() == nil; {
		if !m.lock(ctx) {
			rest(ctx)
		} else if begin := time.Now(); m.extend() {
			until = begin.Add(expiry)
			lead(ctx, m)
		}
	}
	os.Exit(0)
}
