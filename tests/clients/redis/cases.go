// Package elector has small clients, most with one mistake or one thing that is refused.
package elector

import (
	"context"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

const key, ttl = "locks:leader", 2 * time.Second

var (
	ctx     = context.Background()
	patient = redis.NewClient(&redis.Options{MinRetryBackoff: ttl / 4, MaxRetryBackoff: ttl})
)

type node struct {
	client redis.UniversalClient
	name   string
	until  time.Time
}

func clientOf(addresses ...string) redis.UniversalClient {
	return redis.NewUniversalClient(&redis.UniversalOptions{Addrs: addresses, MaxRetries: 1})
}

// elects leads for a ttl from the start of each attempt that succeeds.
func elects(attempt func(*node) bool) func(*node) {
	return func(n *node) {
		for ; ; time.Sleep(time.Second) {
			until := time.Now().Add(ttl)
			if !attempt(n) {
				until = time.Time{}
			}
			n.until = until
		}
	}
}

func (n *node) takes() bool  { return n.client.SetNX(ctx, key, n.name, ttl).Val() }
func (n *node) owns() bool   { return n.client.Get(ctx, key).Val() == n.name }
func (n *node) isFree() bool { return n.client.Get(ctx, key).Err() == redis.Nil }

func (n *node) runs(script string) bool {
	return redis.NewScript(script).Run(ctx, n.client, []string{key}, n.name).Err() == nil
}

func (n *node) takesOrRenews() bool {
	return n.runs(`return (redis.call("get", KEYS[1]) or ARGV[1]) == ARGV[1] and
		redis.call("set", KEYS[1], ARGV[1], "ex", 2)`)
}

func (n *node) renews(condition string) bool {
	return n.client.Do(ctx, "set", key, n.name, condition, n.name, "ex", 2).Err() == nil
}

func (n *node) takesWatching(watched string) bool {
	return n.client.Watch(ctx, func(tx *redis.Tx) error {
		if tx.Get(ctx, key).Err() != redis.Nil {
			return redis.TxFailedErr
		}
		_, err := tx.TxPipelined(ctx, func(p redis.Pipeliner) error {
			return p.Set(ctx, key, n.name, ttl).Err()
		})
		return err
	}, watched) == nil
}

func (n *node) takesIn(p redis.Pipeliner) bool {
	found := p.Exists(ctx, key)
	p.SetNX(ctx, key, n.name, ttl)
	_, err := p.Exec(ctx)
	return err == nil && found.Val() == 0
}

func (n *node) locks(options ...redsync.Option) {
	for locker := redsync.New(goredis.NewPool(n.client)); ; time.Sleep(2 * ttl) {
		if m := locker.NewMutex(key, append(options, redsync.WithExpiry(ttl))...); m.Lock() == nil {
			n.until = m.Until()
		}
	}
}

var cases = map[string]func(*node){
	"sound":       elects((*node).takesOrRenews),
	"if_equal":    elects(func(n *node) bool { return n.renews("ifeq") || n.takes() }),
	"watch":       elects(func(n *node) bool { return n.takesWatching(key) }),
	"transaction": elects(func(n *node) bool { return n.takesIn(n.client.TxPipeline()) }),
	"redsync":     func(n *node) { n.locks(redsync.WithTries(2)) },
	"usual_tries": func(n *node) { n.locks() },

	"wrong_watch": elects(func(n *node) bool { return n.takesWatching("other") }),
	"pipeline":    elects(func(n *node) bool { return n.takesIn(n.client.Pipeline()) }),
	"only_error": elects(func(n *node) bool {
		return n.client.SetNX(ctx, key, 1, ttl).Err() == nil
	}),
	"get_then_set": elects(func(n *node) bool {
		return n.isFree() && n.client.Set(ctx, key, n.name, ttl).Err() == nil
	}),
	"get_then_expire": elects(func(n *node) bool {
		return n.takes() || n.owns() && n.client.Expire(ctx, key, ttl).Val()
	}),
	"if_not_equal": elects(func(n *node) bool { return n.renews("ifne") }),
	"zero_is_true": elects(func(n *node) bool {
		return n.runs(`return redis.call("setnx", KEYS[1], 1) and redis.call("expire", KEYS[1], 2)`)
	}),
	// It takes each answer of the server but nil for a yes.
	"trusts_replies": elects(func(n *node) bool {
		err := n.client.Do(ctx, "set", key, n.name, "nx", "ex", 2).Err()
		_, isReply := err.(redis.Error)
		return err == nil || isReply && err != redis.Nil
	}),
	// Only go-redis's second attempt can delete the key of another node.
	"repeated_delete": func(n *node) {
		if n.name != "n1:7000" {
			elects((*node).takes)(n)
		} else if n.takes() {
			n.client.Del(ctx, key)
			elects((*node).takes)(n)
		}
	},
	// It leads until a renewal has failed, which a long backoff puts off.
	"backoff": func(n *node) {
		for n.client = patient; n.takesOrRenews(); time.Sleep(time.Second) {
			n.until = time.Now().Add(2 * ttl)
		}
		n.until = time.Time{}
	},
	"trusts_ttl": func(n *node) {
		if n.takes() {
			n.until = time.Now().Add(ttl)
			time.Sleep(time.Second)
			left := n.client.TTL(ctx, key).Val()
			n.until = time.Now().Add(left)
		}
	},
	"expires_later": elects(func(n *node) bool {
		return n.client.SetNX(ctx, key, n.name, 0).Val() && n.client.Expire(ctx, key, ttl).Val()
	}),
	"gives_up": elects(func(n *node) bool {
		isTaken, err := n.client.SetNX(ctx, key, n.name, ttl).Result()
		if err != nil {
			select {}
		}
		return isTaken
	}),

	"subscribe":   func(n *node) { n.client.Subscribe(ctx, key) },
	"block":       func(n *node) { n.client.BLPop(ctx, 0, key) },
	"time":        func(n *node) { n.client.Time(ctx) },
	"date":        func(n *node) { n.client.Do(ctx, "set", key, 1, "exat", time.Now().Unix()) },
	"stamp":       func(n *node) { n.client.Set(ctx, key, time.Now(), ttl) },
	"odd_ttl":     func(n *node) { n.client.Set(ctx, key, 1, ttl*3/4) },
	"option":      func(n *node) { n.client.Do(ctx, "set", key, 1, "sometimes") },
	"multi":       func(n *node) { n.client.Do(ctx, "multi") },
	"script_time": func(n *node) { n.runs(`redis.pcall("time")`) },
	"random":      func(n *node) { n.runs(`return math.random(2)`) },
	"cluster":     func(n *node) { clientOf("a:6379", "b:6379") },
	"sentinel":    func(n *node) { redis.NewFailoverClient(&redis.FailoverOptions{}) },
	"ring":        func(n *node) { redis.NewRing(&redis.RingOptions{}) },
	"own_server":  func(n *node) { clientOf(n.name).Set(ctx, key, 1, 0) },
	"on_connect":  func(n *node) { redis.NewClient(&redis.Options{OnConnect: greet}) },
}

func greet(context.Context, *redis.Conn) error { return nil }
