package rpc

import (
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
	connection *network.Connection
	isClosed   bool
	isJSON     bool
	codec      rpc.ClientCodec // NewClientWithCodec sets this instead of a connection.
}

func Dial(protocol, address string) (*Client, error) {
	network.Number(address) // It refuses an address that no node has, even if the dial fails.
	if _, err := nets.Dial(protocol, address); err != nil {
		return nil, err
	}
	return &Client{connection: network.NewConnection(address)}, nil
}

func DialHTTP(network, address string) (*Client, error)        { return Dial(network, address) }
func DialHTTPPath(network, address, _ string) (*Client, error) { return Dial(network, address) }

func connectionOf(connection io.ReadWriteCloser) *network.Connection {
	dialled, ok := connection.(net.Conn)
	if !ok {
		sched.Refuse("a client of net/rpc needs the result of net.Dial; use sim.Call for another " +
			"transport")
	}
	return network.NewConnection(dialled.RemoteAddr().String())
}

func NewClient(connection io.ReadWriteCloser) *Client {
	return &Client{connection: connectionOf(connection)}
}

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
	c.connection.Close()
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
	return callWith(pass, c.connection, method, args, reply)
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
