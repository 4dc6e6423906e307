// Package rpc makes calls between nodes. A dial always succeeds; it is the call that may fail.
package rpc

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/rpc"

	"scrutineer/sched"
	"scrutineer/sim"
)

type Server struct{}

var DefaultServer = NewServer()

func NewServer() *Server                              { return &Server{} }
func (*Server) Register(service any) error            { return sim.TryRegister("", service) }
func (*Server) RegisterName(name string, s any) error { return sim.TryRegister(name, s) }
func (*Server) Accept(listener net.Listener)          { _, _ = listener.Accept() }
func (*Server) ServeConn(io.ReadWriteCloser)          {}
func (*Server) HandleHTTP(_, _ string)                {}
func (*Server) ServeCodec(rpc.ServerCodec)            {}

func (*Server) ServeHTTP(http.ResponseWriter, *http.Request) {}

var (
	Register, RegisterName = DefaultServer.Register, DefaultServer.RegisterName
	Accept, ServeConn      = DefaultServer.Accept, DefaultServer.ServeConn
)

func HandleHTTP() {}

type Client struct {
	peer     int
	isClosed bool
}

func Dial(_, address string) (*Client, error) { return &Client{peer: sim.Number(address)}, nil }

func DialHTTP(network, address string) (*Client, error)  { return Dial(network, address) }
func DialHTTPPath(_, address, _ string) (*Client, error) { return Dial("", address) }

func NewClient(connection io.ReadWriteCloser) *Client {
	dialled, ok := connection.(net.Conn)
	if !ok {
		sched.Refuse("rpc.NewClient needs the result of net.Dial; use sim.Call for another transport")
	}
	return &Client{peer: sim.Number(dialled.RemoteAddr().String())}
}

func (c *Client) Close() error {
	if c.isClosed {
		return rpc.ErrShutdown
	}
	c.isClosed = true
	return nil
}

func (c *Client) Call(method string, args, reply any) error {
	if c.isClosed {
		return rpc.ErrShutdown
	}
	err := sim.CallAsGob(c.peer, method, args, reply)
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
