// Package tls passes plain bytes, so a handshake takes no time and refuses nobody.
package tls

import (
	"context"
	"crypto/tls"
	"net"

	sockets "scrutineer/standin/net"
)

type Conn struct{ net.Conn }

func Client(c net.Conn, _ *tls.Config) *Conn { return &Conn{c} }

func (c *Conn) NetConn() net.Conn                        { return c.Conn }
func (*Conn) Handshake() error                           { return nil }
func (*Conn) HandshakeContext(ctx context.Context) error { return ctx.Err() }
func (*Conn) VerifyHostname(string) error                { return nil }
func (*Conn) CloseWrite() error                          { return nil }

func (*Conn) ConnectionState() tls.ConnectionState {
	return tls.ConnectionState{Version: tls.VersionTLS13, HandshakeComplete: true}
}

func Dial(protocol, address string, config *tls.Config) (*Conn, error) {
	return DialWithDialer(&net.Dialer{}, protocol, address, config)
}

func DialWithDialer(d *net.Dialer, protocol, address string, _ *tls.Config) (*Conn, error) {
	c, err := sockets.OfDialer(d).Dial(protocol, address)
	if err != nil {
		return nil, err
	}
	return &Conn{c}, nil
}

type dialer struct{ beneath *net.Dialer }

func OfDialer(d *tls.Dialer) dialer {
	if d.NetDialer == nil {
		return dialer{&net.Dialer{}}
	}
	return dialer{d.NetDialer}
}

func (d dialer) Dial(protocol, address string) (net.Conn, error) {
	return d.DialContext(context.Background(), protocol, address)
}

func (d dialer) DialContext(ctx context.Context, protocol, address string) (net.Conn, error) {
	c, err := sockets.OfDialer(d.beneath).DialContext(ctx, protocol, address)
	if err != nil {
		return nil, err
	}
	return &Conn{c}, nil
}
