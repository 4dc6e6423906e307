// Package jsonrpc is net/rpc with the habits of JSON.
package jsonrpc

import (
	"io"

	"scrutineer/standin/net/rpc"
)

var ServeConn, NewClientCodec = rpc.ServeConn, rpc.NewJSONCodec

func NewClient(connection io.ReadWriteCloser) *rpc.Client {
	return rpc.AsJSON(rpc.NewClient(connection))
}

func Dial(network, address string) (*rpc.Client, error) {
	client, err := rpc.Dial(network, address)
	return rpc.AsJSON(client), err
}
