// This file defines the messages between a node and the store, which Scrutineer plays. They are
// JSON, so that people can read a trace, and so that Scrutineer finds the random tokens in them.

package link

import (
	"encoding/hex"
	"strconv"
	"strings"
	"unicode/utf8"

	"scrutineer/lists"
)

// A Command is one command of Redis. Its name is in capitals, and its strings are escaped.
type Command struct {
	Name string `json:"type"`
	// Calls lists the script's commands for the reader of a trace.
	Calls  string   `json:"calls,omitempty"`
	Args   []string `json:"args,omitempty"`
	Script string   `json:"script,omitempty"`
	Digest string   `json:"-"` // The digest replaces the script in the state.
}

// A Target says where a client's calls go, and in which version of RESP it wants the replies.
type Target struct {
	Server   string `json:"server"`
	Database int    `json:"db"`
	Protocol int    `json:"protocol"`
}

// A call is one command, or EXEC with the commands of its transaction.
type call struct {
	Command
	Target
	Commands []Command `json:"commands,omitempty"`
	Rounds   *int      `json:"rounds,omitempty"` // It is -1, 0 or 1 if the call reads TTL.
	// Watch has a slot and a token. A node reuses its few slots, so the watches that failed calls
	// leave behind do not pile up. The token distinguishes a late call from the slot's present user.
	Watch   string `json:"watch,omitempty"`
	Extends bool   `json:"extends,omitempty"` // This WATCH adds keys to an existing watch.
}

// A reply has the escaped RESP, or a refusal, or a key whose ttl does not fit the ticks.
type reply struct {
	RESP, What, Advice, Key string
	TTL                     int64
}

const inHex = "hex:"

// escaped turns any bytes into a string that JSON can carry.
func escaped(bytes string) string {
	if utf8.ValidString(bytes) && !strings.HasPrefix(bytes, inHex) {
		return bytes
	}
	return inHex + hex.EncodeToString([]byte(bytes))
}

func unescaped(text string) string {
	if !strings.HasPrefix(text, inHex) {
		return text
	}
	bytes, _ := hex.DecodeString(text[len(inHex):]) // Both sides write only valid hex.
	return string(bytes)
}

// wordsOf reads a command that a client has written in RESP.
func wordsOf(written string) (words []string) {
	_, rest, _ := strings.Cut(written, "\r\n")
	for rest != "" {
		line, tail, _ := strings.Cut(rest[1:], "\r\n")
		size, _ := strconv.Atoi(line) // The client writes only strings with their lengths.
		words, rest = append(words, escaped(tail[:size])), tail[size+2:]
	}
	return words
}

// A search runs these writes.
var writes = strings.Fields(`
	APPEND BITFIELD BITOP DECR DECRBY DEL DELEX EXPIRE FLUSHALL FLUSHDB GEOADD GEOSEARCHSTORE GETDEL
	GETEX GETSET HDEL HGETDEL HINCRBY HINCRBYFLOAT HMSET HSET HSETNX INCR INCRBY INCRBYFLOAT LINSERT
	LMOVE LMPOP LPOP LPUSH LPUSHX LREM LSET LTRIM MSET MSETEX MSETNX PERSIST PEXPIRE PFADD PFMERGE
	PSETEX RENAME RENAMENX RPOP RPOPLPUSH RPUSH RPUSHX SADD SDIFFSTORE SET SETBIT SETEX SETNX SETRANGE
	SINTERSTORE SMOVE SORT SREM SUNIONSTORE UNLINK ZADD ZDIFFSTORE ZINCRBY ZINTERSTORE ZMPOP ZPOPMAX
	ZPOPMIN ZRANGESTORE ZREM ZREMRANGEBYLEX ZREMRANGEBYRANK ZREMRANGEBYSCORE ZUNIONSTORE`)

// IsWrite reports whether the command with this name writes. It ignores case.
func IsWrite(name string) bool { return lists.Has(writes, strings.ToUpper(name)) }

// Replace is the advice in a refusal of something that a search lacks.
const Replace = "replace its caller with sim.Replace"
