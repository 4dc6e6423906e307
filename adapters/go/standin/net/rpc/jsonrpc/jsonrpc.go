// Package jsonrpc makes clients of net/rpc whose values pass through JSON instead of gob.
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
