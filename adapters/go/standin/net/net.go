// Package net opens no socket. For net/rpc, HTTP and gRPC, a listener only names a simulated port,
// and a connection a peer. The files tcp.go and udp.go are for code that sends its own bytes.
package net

import (
	"context"
	"net"
	"strings"
	"time"

	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
)

type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }

func Listen(protocol, address string) (net.Listener, error) {
	if !strings.HasPrefix(protocol, "tcp") { // A Unix socket can only be meant for net/rpc.
		return &TCPListener{network.ListenFrom(60000)}, nil
	}
	_, _, err := net.SplitHostPort(address)
	var port *network.Port
	if err == nil || address == "" || address == network.Address(node.Index) {
		port, err = network.Listen(address)
	}
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: protocol, Err: err}
	}
	return &TCPListener{port}, nil
}

func (l *TCPListener) Addr() net.Addr {
	return &net.TCPAddr{IP: network.TCPAddress(node.Index).IP, Port: l.port.Number}
}

// Accept gets no connection for a call, which goes straight to its handler.
func (l *TCPListener) Accept() (net.Conn, error) { return asConn(l.AcceptTCP()) }

// asConn keeps a nil pointer from becoming an interface that is not nil.
func asConn[Conn net.Conn](c Conn, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	return c, nil
}

func (l *TCPListener) Close() error {
	if !l.port.IsOpen() {
		return &net.OpError{Op: "close", Net: "tcp", Addr: l.Addr(), Err: net.ErrClosed}
	}
	l.port.Close()
	return nil
}

type listenConfig struct{ *net.ListenConfig }

func OfListenConfig(c *net.ListenConfig) listenConfig { return listenConfig{c} }

func (listenConfig) Listen(_ context.Context, protocol, address string) (net.Listener, error) {
	return Listen(protocol, address)
}

func (listenConfig) ListenPacket(_ context.Context, protocol, address string,
) (net.PacketConn, error) {
	return ListenPacket(protocol, address)
}

type dialer struct{ *net.Dialer }

func OfDialer(d *net.Dialer) dialer { return dialer{d} }

func (d dialer) Dial(protocol, peer string) (net.Conn, error) {
	return d.DialContext(context.Background(), protocol, peer)
}

func (d dialer) DialContext(ctx context.Context, protocol, peer string) (net.Conn, error) {
	if err := ctx.Err(); err != nil {
		return nil, &net.OpError{Op: "dial", Net: protocol, Addr: address(peer), Err: ended{err}}
	} else if strings.HasPrefix(protocol, "udp") {
		return asConn(dialUDP(protocol, peer))
	} else if program.Build.HasSockets && node.Current.IsSimulated || network.IsStore(peer) {
		return asConn(d.dialTCP(ctx, peer))
	} else if err := network.Dial(ctx, peer); err != nil {
		return nil, err
	}
	return connection{address(peer)}, nil
}

// ended is the error of a dial whose context has ended.
type ended struct{ cause error }

func (e ended) Is(other error) bool { return other == e.cause }
func (e ended) Timeout() bool       { return e.cause == context.DeadlineExceeded }
func (e ended) Temporary() bool     { return e.Timeout() }

func (e ended) Error() string {
	if e.Timeout() {
		return "i/o timeout"
	}
	return "operation was canceled"
}

// A connection carries no bytes. In a search it serves a dial that only probes a peer.
type connection struct{ peer address }

func Dial(protocol, peer string) (net.Conn, error) {
	return DialTimeout(protocol, peer, 0)
}

func DialTimeout(protocol, peer string, timeout time.Duration) (net.Conn, error) {
	return dialer{&net.Dialer{Timeout: timeout}}.Dial(protocol, peer)
}

func (c connection) Read(bytes []byte) (int, error) { return c.Write(bytes) }

func (connection) Write([]byte) (int, error) {
	if program.Build.HasSockets {
		network.RequireSimulation()
	}
	sched.Refuse("the bytes of a connection are not simulated beside net/rpc, or if no node " +
		"accepts connections; let the adapter replace the function that sends (sim.Replace) by " +
		"one that uses sim.Call, or rpc.NewClient for a codec")
	return 0, nil
}

func (connection) Close() error                     { return nil }
func (connection) LocalAddr() net.Addr              { return network.TCPAddress(node.Index) }
func (c connection) RemoteAddr() net.Addr           { return c.peer }
func (connection) SetDeadline(time.Time) error      { return nil }
func (connection) SetReadDeadline(time.Time) error  { return nil }
func (connection) SetWriteDeadline(time.Time) error { return nil }
