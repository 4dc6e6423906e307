package elector

import (
	"context"
	"time"

	"github.com/bsm/redislock"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

const key = "leader"

type lock interface {
	take(context.Context) bool
	renew(context.Context) bool
}

func newLock(client *redis.Client, config Config) lock {
	switch config.Lock {
	case "redislock":
		return &byRedislock{locker: redislock.New(client), ttl: config.TTL}
	case "redsync":
		return &byRedsync{locker: redsync.New(goredis.NewPool(client)), ttl: config.TTL}
	}
	return bySetNX{client, config.Name, config.TTL}
}

type byRedislock struct {
	locker *redislock.Client
	ttl    time.Duration
	held   *redislock.Lock
}

func (l *byRedislock) take(ctx context.Context) bool {
	var err error
	l.held = nil
	l.held, err = l.locker.Obtain(ctx, key, l.ttl, nil)
	return err == nil
}

func (l *byRedislock) renew(ctx context.Context) bool {
	return l.held.Refresh(ctx, l.ttl, nil) == nil
}

type byRedsync struct {
	locker *redsync.Redsync
	ttl    time.Duration
	held   *redsync.Mutex
}

func (l *byRedsync) take(ctx context.Context) bool {
	l.held = l.locker.NewMutex(key, redsync.WithExpiry(l.ttl))
	return l.held.TryLockContext(ctx) == nil
}

func (l *byRedsync) renew(ctx context.Context) bool {
	isExtended, _ := l.held.ExtendContext(ctx)
	return isExtended
}

type bySetNX struct {
	client *redis.Client
	name   string
	ttl    time.Duration
}

var renewal = redis.NewScript(`
	local isMine = redis.call("get", KEYS[1]) == ARGV[1]
	return isMine and redis.call("pexpire", KEYS[1], ARGV[2])`)

func (l bySetNX) take(ctx context.Context) bool {
	return l.client.SetNX(ctx, key, l.name, l.ttl).Val()
}

func (l bySetNX) renew(ctx context.Context) bool {
	return renewal.Run(ctx, l.client, []string{key}, l.name, l.ttl.Milliseconds()).Err() == nil
}
