package net

import (
	"context"
	"io"
	"net"
	"time"

	"scrutineer/network"
	"scrutineer/program"
	"scrutineer/sched"
	contexts "scrutineer/standin/context"
)

type TCPListener struct{ port *network.Port }

// AsTCP wraps a value that the code tests for *net.TCPConn, which only a simulation has.
func AsTCP[Interface any](value Interface) Interface {
	if _, isProbe := any(value).(connection); isProbe && program.Build.HasSockets {
		network.RequireSimulation()
	}
	return value
}

func ListenTCP(protocol string, at *net.TCPAddr) (*TCPListener, error) {
	if at == nil {
		at = &net.TCPAddr{}
	}
	l, err := Listen(protocol, at.String())
	tcp, _ := l.(*TCPListener)
	return tcp, err
}

func (l *TCPListener) AcceptTCP() (*TCPConn, error) {
	stream, err := l.port.Accept()
	if err != nil {
		return nil, &net.OpError{Op: "accept", Net: "tcp", Addr: l.Addr(), Err: err}
	}
	return newTCPConn(stream), nil
}

func (l *TCPListener) SetDeadline(at time.Time) error {
	l.port.Deadline.Set(at)
	return nil
}

// A socket has what the connections of TCP and UDP share.
type socket struct {
	local, remote net.Addr
	reads         *network.Deadline `state:"-"`
	writes        network.Deadline  `state:"-"`
}

func (s *socket) LocalAddr() net.Addr    { return s.local }
func (s *socket) RemoteAddr() net.Addr   { return s.remote }
func (*socket) SetReadBuffer(int) error  { return nil }
func (*socket) SetWriteBuffer(int) error { return nil }

func (s *socket) SetDeadline(at time.Time) error {
	s.reads.Set(at)
	return s.SetWriteDeadline(at)
}

func (s *socket) SetReadDeadline(at time.Time) error {
	s.reads.Set(at)
	return nil
}

func (s *socket) SetWriteDeadline(at time.Time) error {
	s.writes.Set(at)
	return nil
}

func (s *socket) failure(operation string, err error) error {
	if err == nil || err == io.EOF {
		return err
	}
	return &net.OpError{Op: operation, Net: s.local.Network(), Source: s.local, Addr: s.remote,
		Err: err}
}

type TCPConn struct {
	socket
	stream *network.Stream `state:"-"` // Only a simulation has connections.
}

func newTCPConn(s *network.Stream) *TCPConn {
	return &TCPConn{socket{local: s.Local, remote: s.Remote, reads: &s.Deadline}, s}
}

func DialTCP(_ string, _, peer *net.TCPAddr) (*TCPConn, error) {
	if !program.Build.HasSockets && !network.IsStore(peer.String()) {
		sched.Refuse("net.DialTCP is not supported beside net/rpc, or if no node accepts " +
			"connections; use sim.Replace to call net.Dial instead")
	}
	return dialer{&net.Dialer{}}.dialTCP(context.Background(), peer.String())
}

func (d dialer) dialTCP(ctx context.Context, peer string) (*TCPConn, error) {
	connect := network.Connect
	if network.IsStore(peer) {
		connect = d.connectToStore
	} else if err := network.Dial(ctx, peer); err != nil {
		return nil, err
	}
	deadline, end := d.Deadline, sched.Now().Add(d.Timeout)
	if d.Timeout != 0 && (deadline.IsZero() || end.Before(deadline)) {
		deadline = end
	}
	if !deadline.IsZero() {
		var cancel func()
		ctx, cancel = contexts.WithDeadline(ctx, deadline)
		defer cancel()
	}
	stream, err := connect(ctx, peer)
	if err == nil {
		return newTCPConn(stream), nil
	} else if ctx.Err() != nil {
		err = ended{ctx.Err()}
	}
	return nil, &net.OpError{Op: "dial", Net: "tcp", Addr: stream.Remote, Err: err}
}

func (c *TCPConn) Read(into []byte) (int, error) {
	count, err := c.stream.Read(into)
	return count, c.failure("read", err)
}

func (c *TCPConn) Write(bytes []byte) (count int, err error) {
	if err = c.writes.Check(); err == nil {
		count, err = c.stream.Write(bytes)
	}
	return count, c.failure("write", err)
}

func (c *TCPConn) Close() error      { return c.failure("close", c.stream.Close()) }
func (c *TCPConn) CloseWrite() error { return c.failure("close", c.stream.CloseWrite()) }

// Any connection may break or be slow here, so these options change nothing.

func (*TCPConn) SetKeepAlive(bool) error                { return nil }
func (*TCPConn) SetKeepAlivePeriod(time.Duration) error { return nil }
func (*TCPConn) SetLinger(int) error                    { return nil }
func (*TCPConn) SetNoDelay(bool) error                  { return nil }
