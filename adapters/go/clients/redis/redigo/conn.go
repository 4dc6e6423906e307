//go:build scrutineer

// This patch replaces the connections of redigo. Its pool, its scripts and its encoding still run.

package redis

import (
	"bufio"
	"context"
	"errors"
	"net"
	"strings"
	"time"

	"scrutineer/clients/redis/link"
)

type simConn struct {
	link    link.Connection
	timeout time.Duration
}

func Dial(network, address string, options ...DialOption) (Conn, error) {
	return DialContext(context.Background(), network, address, options...)
}

func DialContext(ctx context.Context, _, address string, options ...DialOption) (Conn, error) {
	all := dialOptions{dialer: &net.Dialer{}}
	for _, option := range options {
		option.f(&all)
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	link.Begin()
	target := link.Target{Server: address, Database: all.db, Protocol: 2}
	return &simConn{link.Connection{Target: target}, all.readTimeout}, nil
}

func (c *simConn) Err() error { return c.link.Broken }

func (c *simConn) Close() error {
	err := c.Err()
	c.link.Close(errors.New("redigo: closed"))
	return err
}

func (c *simConn) Send(name string, args ...interface{}) error {
	var written strings.Builder
	encoder := &conn{bw: bufio.NewWriter(&written)}
	_, _ = encoder.writeCommand(name, args), encoder.bw.Flush() // A Builder never fails.
	if c.Err() == nil {
		c.link.Send(written.String())
	}
	return nil
}

// Flush leaves a new failure to Receive, since the real one does not wait for the replies.
func (c *simConn) Flush() error {
	err := c.Err()
	c.link.Flush(context.Background(), c.timeout)
	return err
}

func (c *simConn) Receive() (interface{}, error) {
	text, err := c.link.Receive()
	if err != nil {
		return nil, err
	}
	reply, err := (&conn{br: bufio.NewReader(strings.NewReader(text))}).readReply()
	if failure, ok := reply.(Error); ok {
		return nil, failure
	}
	return reply, err
}

func (c *simConn) ReceiveContext(context.Context) (interface{}, error)   { return c.Receive() }
func (c *simConn) ReceiveWithTimeout(time.Duration) (interface{}, error) { return c.Receive() }

func (c *simConn) Do(name string, args ...interface{}) (interface{}, error) {
	return c.do(context.Background(), c.timeout, name, args)
}

func (c *simConn) DoContext(ctx context.Context, name string, args ...interface{},
) (interface{}, error) {
	return c.do(ctx, c.timeout, name, args)
}

func (c *simConn) DoWithTimeout(timeout time.Duration, name string, args ...interface{},
) (interface{}, error) {
	return c.do(context.Background(), timeout, name, args)
}

// do returns the last reply and the first error. Without a name, it returns all unread replies.
func (c *simConn) do(ctx context.Context, timeout time.Duration, name string, args []interface{},
) (last interface{}, first error) {
	if name != "" {
		_ = c.Send(name, args...) // Send never fails.
	} else if c.Err() != nil {
		return nil, nil
	}
	count := c.link.Flush(ctx, timeout)
	if c.Err() != nil || count == 0 {
		return nil, c.Err()
	}
	var all []interface{}
	for len(all) < count {
		var err error
		if last, err = c.Receive(); err != nil {
			last = err
		}
		if all = append(all, last); first == nil {
			first = err
		}
	}
	if name == "" {
		return all, nil
	}
	return last, first
}
