// Package net opens no socket. Its listeners and connections only let net/rpc find its peer.
package net

import (
	"net"
	"time"

	"scrutineer/sched"
	"scrutineer/sim"
)

type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }

type listener struct {
	isClosed bool
	mark     sched.Mark
}

func Listen(_, _ string) (net.Listener, error) { return &listener{}, nil }

func (*listener) Addr() net.Addr { return sim.TCPAddress(sched.Node) }

// Calls go straight to the registered services, so no connection ever comes.
func (l *listener) Accept() (net.Conn, error) {
	if !l.isClosed {
		sched.Park(&l.mark)
	}
	return nil, net.ErrClosed
}

func (l *listener) Close() error {
	l.isClosed = true
	sched.WakeAll(&l.mark)
	return nil
}

type connection struct{ peer address }

func Dial(_, peer string) (net.Conn, error) { return connection{address(peer)}, nil }

func DialTimeout(network, peer string, _ time.Duration) (net.Conn, error) {
	return Dial(network, peer)
}

func (c connection) Read(bytes []byte) (int, error) { return c.Write(bytes) }

func (connection) Write([]byte) (int, error) {
	sched.Refuse("the bytes of a connection are not simulated; let the adapter replace the " +
		"function that sends (sim.Replace) by one that uses sim.Call")
	return 0, nil
}

func (connection) Close() error                     { return nil }
func (connection) LocalAddr() net.Addr              { return sim.TCPAddress(sched.Node) }
func (c connection) RemoteAddr() net.Addr           { return c.peer }
func (connection) SetDeadline(time.Time) error      { return nil }
func (connection) SetReadDeadline(time.Time) error  { return nil }
func (connection) SetWriteDeadline(time.Time) error { return nil }
