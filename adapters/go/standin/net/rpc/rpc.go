// Package rpc makes calls between nodes. They go straight to the registered services, so no server
// ever gets a connection.
package rpc

import (
	"io"
	"net"
	"net/http"
	"net/rpc"

	"scrutineer/network"
	"scrutineer/program"
	"scrutineer/sched"
)

func init() {
	program.Assume("a call of net/rpc goes straight to its service, so the code does not depend " +
		"on what a server does with a connection or its codec")
}

type Server struct{}

var DefaultServer = NewServer()

func NewServer() *Server                              { return &Server{} }
func (*Server) Register(s any) error                  { return network.Register("", s, false) }
func (*Server) RegisterName(name string, s any) error { return network.Register(name, s, false) }
func (*Server) Accept(listener net.Listener)          { _, _ = listener.Accept() }
func (*Server) ServeConn(io.ReadWriteCloser)          { refuseToServe() }
func (*Server) HandleHTTP(_, _ string)                {}
func (*Server) ServeCodec(rpc.ServerCodec)            { refuseToServe() }
func (*Server) ServeRequest(rpc.ServerCodec) error    { refuseToServe(); return nil }

func (*Server) ServeHTTP(http.ResponseWriter, *http.Request) {}

var (
	Register, RegisterName   = DefaultServer.Register, DefaultServer.RegisterName
	Accept, ServeConn        = DefaultServer.Accept, DefaultServer.ServeConn
	ServeCodec, ServeRequest = DefaultServer.ServeCodec, DefaultServer.ServeRequest
)

func HandleHTTP() {}

func refuseToServe() {
	sched.Refuse("net/rpc serves only what a listener of net.Listen accepts; for another " +
		"transport, let the adapter use sim.Register and sim.Call")
}
