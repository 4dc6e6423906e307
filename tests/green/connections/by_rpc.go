//go:build scrutineer

package main

import (
	"net"
	"net/rpc"
	"net/rpc/jsonrpc"
	"sync"
)

// keeping keeps a client for each peer, until `redials` accepts one of its errors.
func keeping(dial func(_, _ string) (*rpc.Client, error), redials func(error) bool,
	meansLeft error) func(*Node, net.Listener) transport {
	return func(n *Node, _ net.Listener) transport {
		_ = rpc.Register(n)
		var clients sync.Map
		connect := func(peer string) {
			if client, err := dial("tcp", peer); err == nil {
				clients.Store(peer, client)
			}
		}
		for _, peer := range n.peers {
			connect(peer)
		}
		return func(peer, method string, term int64) (isGranted, hasLeft bool) {
			client, isThere := clients.Load(peer)
			if !isThere {
				connect(peer)
				return false, false
			}
			err := client.(*rpc.Client).Call("Node."+method, term, &isGranted)
			if err != nil && redials(err) {
				connect(peer)
			}
			return isGranted, err != nil && err == meansLeft && !isFixed
		}
	}
}

func init() {
	ifFixed := func(err error) bool { return isFixed && err == rpc.ErrShutdown }
	cases["rpc dials once"] = keeping(rpc.Dial, ifFixed, nil)
	cases["jsonrpc dials once"] = keeping(jsonrpc.Dial, ifFixed, nil)
	// Each failed call makes a new client, so only an idle connection can show this error.
	always := func(error) bool { return true }
	cases["shut down means left"] = keeping(rpc.Dial, always, rpc.ErrShutdown)
}
