//go:build scrutineer

// Package engine lets miniredis run the store's commands, without a socket or a clock.
package engine

import (
	"bufio"
	"strings"

	"github.com/alicebob/miniredis/v2"
	"github.com/alicebob/miniredis/v2/server"

	"scrutineer/clients/redis/store"
)

var commands *server.Server

func init() {
	redis := miniredis.NewMiniRedis()
	pipe, err := redis.Dial() // Dial starts miniredis without opening a port.
	if err != nil {
		panic(err)
	}
	pipe.Close()
	commands, store.Engine = redis.Server(), run
}

func run(words []string, inScript func([]string) string) string {
	var reply strings.Builder
	caller := server.NewPeer(bufio.NewWriterSize(&reply, 64))
	var hook server.Hook
	hook = func(peer *server.Peer, name string, args ...string) bool {
		if peer == caller {
			return false
		}
		script = peer.Ctx
		peer.WriteRaw(inScript(append([]string{name}, args...)))
		script = nil
		commands.SetPreHook(hook)
		return true
	}
	caller.Ctx = script
	commands.SetPreHook(hook)
	commands.Dispatch(caller, words)
	caller.Flush()
	return reply.String()
}

// script is the context of the running script, which holds the lock of miniredis. Only commands
// with this context get past that lock.
var script any
