// This file imitates how http.Transport speaks HTTP/1.1 to a store. The real one cannot run here,
// since it has goroutines and timers. Package http still writes each request, and reads the answer.

package http

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"sort"
	"strings"
	"time"

	"scrutineer/hook"
	"scrutineer/lists"
	"scrutineer/program"
	"scrutineer/sched"
	contexts "scrutineer/standin/context"
	sockets "scrutineer/standin/net"
	"scrutineer/state"
)

// A route leads to one server. It has its own idle connections.
type route struct {
	*http.Transport
	scheme, address string
}

var idleConnections map[route][]*connection

func init() { program.AtStart(func() { idleConnections = map[route][]*connection{} }) }

// usualForStore returns http.DefaultTransport with its real limits.
func usualForStore() *http.Transport {
	d := &net.Dialer{Timeout: 30 * time.Second, KeepAlive: 30 * time.Second}
	return Routed(&http.Transport{DialContext: sockets.OfDialer(d).DialContext,
		IdleConnTimeout: 90 * time.Second})
}

type connection struct {
	net.Conn
	route
	reader    *bufio.Reader
	err       error // The connection has been closed for this reason.
	isReused  bool
	isWatched bool // The goroutine of `watch` waits for the next byte.
	idleTimer *sched.Timer
	changes   state.WaitPoint
}

func (c *connection) fail(err error) {
	if c.err == nil {
		c.err = err
		c.leavePool()
		_ = c.Close() // The first error counts.
	}
}

func (c *connection) leavePool() {
	idleConnections[c.route] = lists.Without(idleConnections[c.route], c)
	if c.idleTimer != nil {
		c.idleTimer.Stop()
	}
}

func (c *connection) wake(cause string) {
	if c.err != nil {
		cause = "whose request fails with " + c.err.Error()
	}
	sched.WakeAllWith(&c.changes, cause)
}

var ofTransport = &program.Site{Where: "a goroutine of http.Transport"}

// watch notices at once if the server ends an idle connection.
func (c *connection) watch() {
	c.isWatched = true
	sched.Spawn(ofTransport, func() {
		if _, err := c.reader.Peek(1); err != nil {
			c.fail(err)
		} else if lists.Has(idleConnections[c.route], c) {
			c.fail(io.ErrUnexpectedEOF) // Nobody has asked for these bytes.
		}
		c.isWatched = false
		c.wake("with the reply")
	})
}

func (c *connection) becomeIdle() {
	idleMax := c.MaxIdleConnsPerHost
	if idleMax == 0 {
		idleMax = http.DefaultMaxIdleConnsPerHost
	}
	if c.err != nil || c.DisableKeepAlives || len(idleConnections[c.route]) >= idleMax {
		c.fail(net.ErrClosed)
		return
	}
	c.isReused, idleConnections[c.route] = true, append(idleConnections[c.route], c)
	if c.watch(); c.IdleConnTimeout > 0 {
		c.idleTimer = sched.AfterFunc(c.IdleConnTimeout, func() { c.fail(net.ErrClosed) })
	}
}

func (t transport) CloseIdleConnections() {
	var all []*connection
	for to, some := range idleConnections {
		if to.Transport == t.Transport {
			all = append(all, some...)
		}
	}
	sort.Slice(all, func(i, j int) bool { // The order of a map must not show.
		return all[i].LocalAddr().String() < all[j].LocalAddr().String()
	})
	for _, c := range all {
		c.fail(net.ErrClosed)
	}
}

func (c client) CloseIdleConnections() {
	through := c.Transport
	if through == nil {
		through = http.DefaultTransport
	}
	if closer, can := through.(interface{ CloseIdleConnections() }); can {
		hook.Wrapped(closer, OfTransport).CloseIdleConnections()
	}
}

func (to route) dial(ctx context.Context) (net.Conn, error) {
	switch {
	case to.scheme == "https" && to.DialTLSContext != nil:
		return to.DialTLSContext(ctx, "tcp", to.address)
	case to.DialContext != nil:
		return to.DialContext(ctx, "tcp", to.address)
	case to.Dial != nil:
		return to.Dial("tcp", to.address)
	}
	return sockets.OfDialer(&net.Dialer{}).DialContext(ctx, "tcp", to.address)
}

// connect returns the youngest idle connection, or dials. A dial outlasts its request, and then
// serves a later one.
func (to route) connect(ctx context.Context) (*connection, error) {
	if all := idleConnections[to]; len(all) > 0 {
		c := all[len(all)-1]
		c.leavePool()
		return c, nil
	}
	c := &connection{route: to}
	sched.Spawn(ofTransport, func() {
		if c.Conn, c.err = to.dial(context.Background()); c.err == nil {
			if c.reader = bufio.NewReader(c.Conn); ctx.Err() != nil {
				c.becomeIdle()
			}
		}
		c.wake("with its connection")
	})
	if sched.Await(ctx, &c.changes, func() bool { return c.reader != nil || c.err != nil }) {
		return c, c.err
	} else if c.reader != nil && !c.isReused {
		c.becomeIdle()
	}
	return nil, contexts.Cause(ctx)
}

// roundTrip repeats a request if a connection from the pool turns out to be dead, and the request
// has not been written or is idempotent.
func (to route) roundTrip(r *http.Request, content string) (*http.Response, error) {
	sent, text := *r, bytes.Buffer{}
	if sent.Body, sent.ContentLength = nil, int64(len(content)); content != "" {
		sent.Body = io.NopCloser(strings.NewReader(content))
	}
	sent.Close = r.Close || to.DisableKeepAlives
	if err := sent.Write(&text); err != nil {
		return nil, err
	}
	mayResend := content == "" || r.GetBody != nil
	isIdempotent := lists.Has([]string{"", "GET", "HEAD", "OPTIONS", "TRACE"}, r.Method) ||
		r.Header["Idempotency-Key"] != nil || r.Header["X-Idempotency-Key"] != nil
	g := sched.Me()
	g.Calls = &sched.Call{Method: r.Method, Peer: "the store"}
	defer func() { g.Calls = nil }()
	for ctx := r.Context(); ctx.Err() == nil; {
		c, err := to.connect(ctx)
		if err != nil {
			return nil, err
		}
		answer, reached := c.exchange(r, text.Bytes())
		if answer != nil {
			return answer, nil
		} else if !c.isReused || !mayResend || reached == inAnswer ||
			reached == beforeAnswer && !isIdempotent {
			return nil, c.err
		}
	}
	return nil, contexts.Cause(r.Context())
}

// A stage says how far a failed request has come.
type stage int

const (
	beforeRequest stage = iota
	beforeAnswer
	inAnswer // A timeout counts as this stage too, since it is never repeated.
)

// exchange returns nil if the connection fails.
func (c *connection) exchange(r *http.Request, text []byte) (_ *http.Response, reached stage) {
	if _, err := c.Write(text); err != nil {
		c.fail(err)
		return nil, beforeRequest
	}
	stop := contexts.AfterFunc(r.Context(), func() { c.fail(contexts.Cause(r.Context())) })
	if c.ResponseHeaderTimeout > 0 {
		defer sched.AfterFunc(c.ResponseHeaderTimeout, func() { c.fail(errNoHeaders) }).Stop()
	}
	if !c.isReused {
		c.watch()
	}
	for c.isWatched {
		sched.Park(&c.changes)
	}
	if c.err != nil && c.err != errNoHeaders {
		stop()
		return nil, beforeAnswer
	}
	answer, err := http.ReadResponse(c.reader, r)
	if err != nil {
		stop()
		c.fail(err)
		return nil, inAnswer
	}
	b := &streamedBody{from: answer.Body, of: c, stop: stop, isLast: answer.Close || r.Close}
	if answer.Body == http.NoBody {
		b.end(io.EOF)
	} else {
		answer.Body = b
	}
	return answer, inAnswer
}

// A streamedBody never closes the real one, whose real lock a waiting reader holds.
type streamedBody struct {
	from   io.Reader
	of     *connection
	stop   func() bool // This function keeps the request's context from closing the connection.
	isLast bool
	err    error
}

func (b *streamedBody) end(err error) {
	if b.err != nil {
		return
	} else if b.stop(); err == io.EOF && !b.isLast {
		b.of.becomeIdle()
	} else {
		b.of.fail(err)
	}
	if b.err = err; err != io.EOF {
		b.err = b.of.err
	}
}

func (b *streamedBody) Read(into []byte) (count int, err error) {
	if b.err == nil {
		if count, err = b.from.Read(into); err != nil {
			b.end(err)
		}
	}
	return count, b.err
}

func (b *streamedBody) Close() error {
	b.end(errClosedBody)
	b.err = errClosedBody
	return nil
}
