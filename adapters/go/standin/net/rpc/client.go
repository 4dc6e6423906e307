package rpc

import (
	"errors"
	"io"
	"net"
	"net/rpc"

	"scrutineer/sched"
	"scrutineer/sim"
	nets "scrutineer/standin/net"
)

type Client struct {
	peer     int
	isClosed bool
	isJSON   bool            `state:"omitzero"`
	codec    rpc.ClientCodec `state:"omitzero"` // nil unless the code has made the client of one
}

func Dial(network, address string) (*Client, error) {
	peer := sim.Number(address)
	if _, err := nets.Dial(network, address); err != nil {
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
	return sim.Number(dialled.RemoteAddr().String())
}

func NewClient(connection io.ReadWriteCloser) *Client { return &Client{peer: peerOf(connection)} }

// AsJSON makes the client one of jsonrpc.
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
	call := sim.CallAsGob
	if c.isClosed {
		return rpc.ErrShutdown
	} else if c.codec != nil {
		return callThrough(c.codec, method, args, reply)
	} else if c.isJSON {
		call = sim.CallAsJSON
	}
	err := call(c.peer, method, args, reply)
	if err == nil || errors.Is(err, sim.ErrLost) {
		return err
	}
	return rpc.ServerError(err.Error())
}

var site = &sched.Site{Where: "the goroutine of rpc.Client.Go", Names: []string{"call"}}

func (c *Client) Go(method string, args, reply any, done chan *rpc.Call) *rpc.Call {
	if done == nil {
		done = make(chan *rpc.Call, 10)
	} else if cap(done) == 0 {
		panic("rpc: done channel is unbuffered")
	}
	call := &rpc.Call{ServiceMethod: method, Args: args, Reply: reply, Done: done}
	sent := sim.Snapshot(args) // the real Go encodes the arguments before it returns
	sched.Spawn(site, func() {
		frame := sched.Enter()
		defer frame.Leave()
		frame.At(site, &call)
		call.Error = c.Call(method, sent, reply)
		sched.TrySelect(sched.Out(done)(call))
	})
	return call
}
