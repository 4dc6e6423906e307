// Package probe plays commands through go-redis. It runs in a node, and against a real server.
package probe

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"reflect"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"
)

// The test writes this file.
//
//go:embed rounds.json
var rounds string

// Rounds returns lists of steps. A step is a command of Redis, or begins with a word of `step`.
func Rounds() (all [][][]string) {
	if err := json.Unmarshal([]byte(rounds), &all); err != nil {
		panic(err)
	}
	return all
}

// Only some versions have these options.
func with(options redis.Options, name string, value any) *redis.Client {
	if field := reflect.ValueOf(&options).Elem().FieldByName(name); field.IsValid() {
		field.Set(reflect.ValueOf(value))
	}
	return redis.NewClient(&options)
}

// Play returns the results as JSON.
func Play(options redis.Options, steps [][]string) string {
	var results []any
	client := with(options, "Protocol", 2)
	defer client.Close()
	for _, words := range steps {
		results = append(results, plain(step(client, options, words)))
	}
	text, _ := json.Marshal(results)
	return string(text)
}

func plain(value any) any {
	var ofNetwork net.Error
	switch v := value.(type) {
	case *redis.Cmd:
		if v.Err() != nil {
			return plain(v.Err())
		}
		return plain(v.Val())
	case []any:
		for i := range v {
			v[i] = plain(v[i])
		}
	case error:
		if v == redis.Nil {
			return nil
		} else if errors.Is(v, io.EOF) {
			return "EOF"
		} else if v != context.DeadlineExceeded && errors.As(v, &ofNetwork) && ofNetwork.Timeout() {
			return []any{"timeout", errors.Is(v, context.DeadlineExceeded)}
		}
		return map[string]string{"error": v.Error()}
	}
	return value
}

func step(client *redis.Client, options redis.Options, words []string) any {
	ctx, all := context.Background(), []any{}
	for _, word := range words {
		all = append(all, word)
	}
	switch words[0] {
	case "watched", "inside":
		var between *redis.Cmd
		err := client.Watch(ctx, func(tx *redis.Tx) error {
			if tx.Watch(ctx, words[1]); words[0] == "inside" {
				between = redis.NewCmd(ctx, all[2:]...)
				_ = tx.Process(ctx, between)
			} else {
				client.Do(ctx, all[2:]...)
			}
			_, err := tx.TxPipelined(ctx, func(p redis.Pipeliner) error { return p.Ping(ctx).Err() })
			return err
		}, "other")
		return []any{err != nil, err == redis.TxFailedErr, between != nil && between.Err() != nil}
	case "pipeline", "transaction":
		pipe := client.Pipeline()
		if words[0] == "transaction" {
			pipe = client.TxPipeline()
		}
		first, last := pipe.Do(ctx, "incr", words[1]), pipe.Do(ctx, all[2:]...)
		_, err := pipe.Exec(ctx)
		return []any{first, last, err}
	case "type":
		return fmt.Sprintf("%T", client.Do(ctx, all[1:]...).Err())
	case "retries":
		count, _ := strconv.Atoi(words[1])
		return with(options, "MaxRetries", count).Do(ctx, all[2:]...)
	case "deadline", "cancel", "ended":
		client = with(options, "ContextTimeoutEnabled", words[1] == "enabled")
		client.Ping(ctx)
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		if words[0] == "deadline" {
			ctx, cancel = context.WithTimeout(ctx, time.Second)
			defer cancel()
		} else if time.AfterFunc(time.Second, cancel); words[0] == "ended" {
			cancel()
		}
		return client.Do(ctx, all[2:]...)
	case "methods":
		return methods(ctx, redis.NewClient(&options))
	}
	return client.Do(ctx, all...)
}

// A real client of version 9 speaks RESP3 here.
func methods(ctx context.Context, c *redis.Client) (all []any) {
	const ttl = 100 * time.Second
	script := redis.NewScript("return {KEYS[1], false, true, redis.call('hgetall', 'none')}")
	keys := []string{"\xff\r\n"}
	for _, result := range []any{c.Ping(ctx), c.SetNX(ctx, "a", []byte{0xff, 0}, ttl),
		c.SetNX(ctx, "a", 1, ttl), c.SetNX(ctx, "a", 1, 0), c.Get(ctx, "a"), c.Get(ctx, "none"),
		c.SetXX(ctx, "a", "hex:ff", redis.KeepTTL), c.WithTimeout(ttl).Get(ctx, "a"),
		c.SetArgs(ctx, "a", true, redis.SetArgs{Mode: "NX", TTL: ttl}), c.Expire(ctx, "a", ttl),
		c.PTTL(ctx, "none"), c.TTL(ctx, "text"), c.MGet(ctx, "a", "none"), c.HGetAll(ctx, "hash"),
		c.IncrBy(ctx, "big", 1<<62+1), c.ZScore(ctx, "zset", "a"), c.SMembersMap(ctx, "set"),
		c.ZRangeWithScores(ctx, "zset", 0, -1), c.Set(ctx, "a", struct{}{}, 0), c.Incr(ctx, "hash"),
		script.EvalSha(ctx, c, keys), script.Run(ctx, c, keys), script.Load(ctx, c),
		script.EvalSha(ctx, c, keys), c.Close(), c.Ping(ctx), c.Close()} {
		all = append(all, strconv.Quote(fmt.Sprint(result)))
	}
	return all
}
