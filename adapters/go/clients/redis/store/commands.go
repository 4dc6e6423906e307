// This file lists the commands that the store simulates. A test compares each with a real server.

package store

import "strings"

// These are the commands on keys, which a script may call too. A replica rejects the writing ones.
var (
	reading = setOf(`DBSIZE ECHO KEYS PING PUBLISH SCAN EXISTS PTTL TTL TYPE
		BITCOUNT GET GETBIT GETRANGE MGET STRLEN
		HEXISTS HGET HGETALL HKEYS HLEN HMGET HSCAN HSTRLEN HVALS LINDEX LLEN LRANGE
		SCARD SDIFF SINTER SISMEMBER SMEMBERS SMISMEMBER SSCAN SUNION
		ZCARD ZCOUNT ZRANGE ZRANGEBYSCORE ZRANK ZREVRANGE ZREVRANGEBYSCORE ZREVRANK ZSCAN ZSCORE`)
	writing = setOf(`FLUSHALL FLUSHDB DEL DELEX EXPIRE PERSIST PEXPIRE RENAME RENAMENX UNLINK
		APPEND DECR DECRBY GETDEL GETEX GETSET INCR INCRBY INCRBYFLOAT MSET MSETNX PSETEX SET SETBIT
		SETEX SETNX SETRANGE HDEL HINCRBY HINCRBYFLOAT HMSET HSET HSETNX
		LINSERT LMOVE LPOP LPUSH LPUSHX LREM LSET LTRIM RPOP RPOPLPUSH RPUSH RPUSHX
		SADD SDIFFSTORE SINTERSTORE SMOVE SREM SUNIONSTORE
		ZADD ZINCRBY ZREM ZREMRANGEBYRANK ZREMRANGEBYSCORE`)
)

// IsWrite reports whether the command with this name writes. It ignores case.
func IsWrite(name string) bool { return writing[strings.ToUpper(name)] }

var (
	blocking = setOf("BLMOVE BLMPOP BLPOP BRPOP BRPOPLPUSH BZMPOP BZPOPMAX BZPOPMIN WAIT WAITAOF")
	dated    = setOf("EXPIREAT EXPIRETIME PEXPIREAT PEXPIRETIME TIME")
	// These count as a write to their first key, if it exists, even if they do not change it.
	rewriting = setOf(`APPEND DECRBY GETSET HINCRBY HINCRBYFLOAT HMSET HSET INCRBY INCRBYFLOAT LMOVE
		LSET LTRIM PSETEX RPOPLPUSH SDIFFSTORE SETEX SINTERSTORE SUNIONSTORE`)
)

func setOf(names string) map[string]bool {
	set := map[string]bool{}
	for _, name := range strings.Fields(names) {
		set[name] = true
	}
	return set
}

// Replace is the advice in a refusal of something that the store lacks.
const Replace = "replace its caller with sim.Replace"

// HasOption reports whether the command has one of the options. It skips the key, and the value of
// SET.
func (c Command) HasOption(options ...string) bool {
	for i, word := range c.Args {
		for _, option := range options {
			if (i > 1 || i == 1 && c.Name != "SET") && strings.EqualFold(word, option) {
				return true
			}
		}
	}
	return false
}

// Refusal says why the store does not simulate a command on keys. It returns "" if it does.
func (c Command) Refusal() string {
	why := ""
	switch {
	case dated[c.Name] || (c.Name == "SET" || c.Name == "GETEX") && c.HasOption("EXAT", "PXAT"):
		why = "needs the server's date, but the store only counts down; give the key a ttl, or "
	case c.hasUnsupportedCondition():
		why = "is supported with only one condition, and not with IFDEQ or IFDNE; use IFEQ or IFNE, or "
	case blocking[c.Name]:
		why = "blocks, but the store answers each call at once; "
	case !reading[c.Name] && !writing[c.Name]:
		why = "is not supported: the store has the usual commands for strings, hashes, lists and " +
			"sets, EVAL, and go-redis's Watch and TxPipeline; "
	default:
		return ""
	}
	return "the Redis command " + c.Name + " " + why + Replace
}

// rewrites reports whether a successful command counts as a write to an existing key, although it
// has not changed that key. A write aborts the transactions that watch the key.
func (c Command) rewrites(key string, reply any) bool {
	switch {
	case c.Name == "MSET":
		for i := 0; i < len(c.Args); i += 2 {
			if c.Args[i] == key {
				return true
			}
		}
	case c.Name == "RENAME":
		return c.Args[1] == key && c.Args[0] != key
	case len(c.Args) > 0 && c.Args[0] == key:
		return rewriting[c.Name] || c.Name == "SET" && !c.HasOption("NX") ||
			c.Name == "SETRANGE" && c.Args[2] != "" || c.givesTime(reply)
	}
	return false
}

// givesTime reports whether a successful command has set the ttl of its key.
func (c Command) givesTime(reply any) bool {
	switch c.Name {
	case "EXPIRE", "PEXPIRE":
		return reply == int64(1)
	case "SET", "GETEX":
		hasWritten := reply != nil
		if c.HasOption("GET") && !c.HasOption("XX") { // The reply is the old value.
			hasWritten = reply == nil || !c.HasOption("NX")
		}
		return hasWritten && c.HasOption("EX", "PX")
	}
	return c.Name == "SETEX" || c.Name == "PSETEX"
}
