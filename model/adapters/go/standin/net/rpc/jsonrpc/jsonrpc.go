// Package jsonrpc is net/rpc under other names.
package jsonrpc

import "scrutineer/standin/net/rpc"

var Dial, NewClient, ServeConn = rpc.Dial, rpc.NewClient, rpc.ServeConn
