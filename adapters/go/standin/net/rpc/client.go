package rpc

import (
	"errors"
	"io"
	"net"
	"net/rpc"

	"scrutineer/codec"
	"scrutineer/network"
	"scrutineer/program"
	"scrutineer/sched"
	nets "scrutineer/standin/net"
)

type Client struct {
	peer     int
	isClosed bool
	isJSON   bool
	codec    rpc.ClientCodec // Only NewClientWithCodec sets a codec.
}

func Dial(protocol, address string) (*Client, error) {
	peer := network.Number(address)
	if _, err := nets.Dial(protocol, address); err != nil {
		return nil, err
	}
	return &Client{peer: peer}, nil
}

func DialHTTP(network, address string) (*Client, error)        { return Dial(network, address) }
func DialHTTPPath(network, address, _ string) (*Client, error) { return Dial(network, address) }

func peerOf(connection io.ReadWriteCloser) int {
	dialled, ok := connection.(net.Conn)
	if !ok {
		sched.Refuse("a client of net/rpc needs the result of net.Dial; use sim.Call for another " +
			"transport")
	}
	return network.Number(dialled.RemoteAddr().String())
}

func NewClient(connection io.ReadWriteCloser) *Client { return &Client{peer: peerOf(connection)} }

// AsJSON makes the client encode its calls as jsonrpc does.
func AsJSON(c *Client) *Client {
	if c != nil {
		c.isJSON = true
	}
	return c
}

func (c *Client) Close() error {
	if c.isClosed {
		return rpc.ErrShutdown
	}
	if c.isClosed = true; c.codec != nil {
		return c.codec.Close()
	}
	return nil
}

func (c *Client) Call(method string, args, reply any) error {
	pass := gobFor(args, reply)
	if c.isClosed {
		return rpc.ErrShutdown
	} else if c.codec != nil {
		return callThrough(c.codec, method, args, reply)
	} else if c.isJSON {
		pass = codec.PassJSON
	}
	err := callWith(pass, c.peer, method, args, reply)
	if err == nil || errors.Is(err, network.ErrLost) {
		return err
	}
	return rpc.ServerError(err.Error())
}

var site = &program.Site{Where: "the goroutine of rpc.Client.Go", Names: []string{"call"}}

func (c *Client) Go(method string, args, reply any, done chan *rpc.Call) *rpc.Call {
	if done == nil {
		done = make(chan *rpc.Call, 10)
	} else if cap(done) == 0 {
		panic("rpc: done channel is unbuffered")
	}
	call := &rpc.Call{ServiceMethod: method, Args: args, Reply: reply, Done: done}
	sent := codec.CopyPublic(args) // The real method encodes the arguments before it returns.
	sched.Spawn(site, func() {
		frame := sched.Enter()
		defer frame.Leave()
		frame.At(site, &call)
		call.Error = c.Call(method, sent, reply)
		sched.TrySelect(sched.Out(done)(call))
	})
	return call
}
