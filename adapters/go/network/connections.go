// A call needs no connection here, but a client that keeps one has to notice when it breaks. A
// failed call shows that. For an idle connection, the node keeps a call open that gets no reply. It
// fails as any other does, such as when the peer crashes.

package network

import (
	"context"
	"io"
	"net"

	"scrutineer/codec"
	"scrutineer/jsonbuf"
	"scrutineer/lists"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/step"
	"scrutineer/trail"
)

// A Connection carries the calls of one client of net/rpc.
type Connection struct {
	peer      int
	hasEnded  bool
	dialledIn int `state:"-"` // This is the number of a step, and only matters during that step.
	// Only a simulation reads the other fields.
	calls int    `state:"-"`
	watch *watch `state:"-"`
}

// A watch serves all idle connections to one peer, since code may never close those it has used.
type watch struct{ hasFailed bool }

type connections struct {
	touched    []*Connection // The present step has made or used these.
	watches    map[int]*watch
	isShutDown map[int]bool
}

// NewConnection returns a connection that is open at once.
func NewConnection(address string) *Connection {
	c := &Connection{peer: Number(address), dialledIn: step.Current.Number}
	live.touched = append(live.touched, c)
	return c
}

// Close makes all further calls fail.
func (c *Connection) Close() { c.hasEnded = true }

// HasEnded is called before each call. A search has no watches, which would multiply its states. It
// counts the loss of an idle connection as a failed dial instead.
func (c *Connection) HasEnded() bool {
	if !c.hasEnded && !node.Current.IsSimulated && c.dialledIn != step.Current.Number &&
		c.peer != node.Index {
		c.hasEnded = sched.Fails(step.DialFault, "keep its connection to", node.Name(c.peer))
	}
	hasEnded := c.hasEnded || c.watch != nil && c.watch.hasFailed
	if live.isShutDown[c.peer] = hasEnded; hasEnded {
		trail.Did(shutDown + node.Name(c.peer))
	}
	return hasEnded
}

const shutDown = "gets rpc.ErrShutdown from its client for "

// DeadEnds names the peers whose last call has met an ended connection. A report on a stuck node
// needs that, since no goroutine waits for them.
func DeadEnds() (texts []string) {
	for peer := range live.addresses {
		if live.isShutDown[peer] {
			texts = append(texts, "it "+shutDown+node.Name(peer))
		}
	}
	return texts
}

// Call is like the function Call, but a call that is lost ends the connection. One that is refused
// has come before the peer's service, when a real connection would not have existed yet.
func (c *Connection) Call(method string, args, reply any, d codec.Decoder) error {
	c.calls++
	m, err := callService(context.Background(), c.peer, method, args)
	if c.calls--; err != nil {
		c.hasEnded = true
		return io.ErrUnexpectedEOF
	}
	live.touched = lists.WithLast(live.touched, c)
	return m.result(reply, d)
}

var watching = &program.Site{Where: "an idle connection"}

// WatchIdleConnections ends each step of a simulation. So a client that dials for each call and
// then closes needs no further message.
func WatchIdleConnections() (hasWork bool) {
	for _, c := range live.touched {
		if c.hasEnded || c.calls > 0 || c.watch != nil {
			continue
		}
		if c.watch = live.watches[c.peer]; c.watch == nil || c.watch.hasFailed {
			c.watch, hasWork = newWatch(c.peer), true
		}
	}
	return hasWork
}

func newWatch(peer int) *watch {
	w := &watch{}
	live.watches[peer] = w
	sched.Spawn(watching, func() {
		body := jsonbuf.Close(Packet{Name: "KeepAlive"}.body(`"idle":true,`), '}')
		_, _ = exchange(context.Background(), peer, "KeepAlive", body) // It can only fail.
		w.hasFailed = true
	})
	return w
}

// Reach sends a request that stands for a dial, so any failure counts as a refusal. The adapter's
// start must not wait for a peer, and an address that no node has cannot answer. Both succeed.
func Reach(ctx context.Context, protocol, address string, request Packet) error {
	if sched.Me() == live.starter || !IsNode(address) {
		return nil
	}
	_, err := Exchange(ctx, protocol, address, request)
	if _, isOfPeer := err.(*net.OpError); isOfPeer {
		return refusalAt(address)
	}
	return err
}
