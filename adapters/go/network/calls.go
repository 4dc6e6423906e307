package network

import (
	"context"
	"errors"

	"scrutineer/clock"
	"scrutineer/jsonbuf"
	"scrutineer/lists"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/trail"
)

// ErrLost is the error of a call that fails. The peer may or may not have received it.
var ErrLost = errors.New("the call has failed")

// An OpenCall waits for its reply.
type OpenCall struct {
	peer      int
	key       string // Message.Key computes the key.
	id        int    // A numbered call has an id instead of a key.
	goroutine *sched.Goroutine
	context   context.Context // The context is nil if it can never end.
	// Closing this channel ends the call. If it is nil, only the search can.
	end   <-chan struct{}
	reply *Message // The reply stays nil if the call fails.
}

// WaitsForReply is the site of a goroutine with an open call.
var WaitsForReply = &program.Site{Where: "a call", Names: []string{"context"}}

// exchange sends a call, and waits for its end.
func exchange(ctx context.Context, peer int, method string, body []byte) (*Message, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	message := Outgoing{dest: peer, body: forPeer(body)}
	c := &OpenCall{peer: peer, goroutine: sched.Me()}
	if done := ctx.Done(); done != nil {
		c.context, c.end = ctx, clock.Current().CallEnd(done)
		frame := sched.Enter()
		defer frame.Leave()
		frame.At(WaitsForReply, &ctx)
	}
	call := live.matching.open(c, method, &message)
	c.goroutine.Calls, live.calls = call, append(live.calls, c)
	what := ""
	if trail.Watching {
		what = trail.DidHere("calls "+call.Method+" at "+call.Peer, trail.ChangesNetwork)
	}
	if send(message, what); c.end != nil {
		c.goroutine.WakeAt(c.end)
	}
	sched.Park(nil)
	if lists.Has(live.calls, c) { // The context has ended the call.
		if c.close(); c.id > 0 && peer != node.Index {
			live.givenUp = append(live.givenUp, c.id)
		}
	}
	// A late reply can replace a preemption right after the reply, unless a context may drop it.
	if c.goroutine.Calls = nil; c.context == nil {
		c.goroutine.Refresh()
	}
	if c.reply != nil {
		return c.reply, nil
	}
	if trail.Watching {
		trail.Did("gets no reply to " + call.Method + " from " + call.Peer)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return nil, ErrLost
}

// OpenCalls returns a copy of the list of open calls.
func OpenCalls() []*OpenCall { return append([]*OpenCall(nil), live.calls...) }

// Goroutine returns the caller.
func (c *OpenCall) Goroutine() *sched.Goroutine { return c.goroutine }

// MayStayOpen reports whether the call may wait for ever.
func (c *OpenCall) MayStayOpen() bool { return c.end == nil }

func findCall(all []*OpenCall, key string) *OpenCall {
	for _, c := range all {
		if c.key == key {
			return c
		}
	}
	return nil
}

// AwaitedCall returns the oldest call that would accept a reply with this key, or nil.
func AwaitedCall(key string) *OpenCall {
	for _, c := range live.calls {
		if c.key == key && c.ended() == nil {
			return c
		}
	}
	return nil
}

// AppendAwaitedKeys appends the key of each call that would accept a reply.
func AppendAwaitedKeys(keys []string) []string {
	for _, c := range live.calls {
		if c.ended() == nil {
			keys = append(keys, c.key)
		}
	}
	return keys
}

func (c *OpenCall) close() { live.calls = lists.Without(live.calls, c) }

func takeReply(src int, reply *Message) {
	for _, c := range live.calls {
		if live.matching.belongs(src, reply, c) && c.ended() == nil {
			if reply.members == nil {
				reply = nil
			}
			endCall(c, reply)
			return
		}
	}
}

func endCall(c *OpenCall, reply *Message) {
	c.reply = reply
	c.close()
	if err := c.ended(); err != nil {
		c.goroutine.Wake("whose call ends with " + err.Error())
	} else if reply == nil {
		c.goroutine.Wake("whose call fails")
	} else {
		c.goroutine.Wake("with the reply")
	}
}

func sendReply(dest int, call *Message, body []byte) {
	what := ""
	if trail.Watching {
		what = "replies"
	}
	send(live.matching.reply(dest, call, body), what)
}

// sendFailure answers a call with the failure of its connection. `route` has a hidden member.
func sendFailure(dest int, call *Message, route, text string) {
	failure := Packet{Name: call.method + "Reply", Shown: jsonbuf.Object{"error": text}}
	sendReply(dest, call, failure.body(route))
}

func refuse(src int, m *Message) {
	if !m.isOneWay {
		sendFailure(src, m, `"refused":true,`, "connection refused")
	}
}

var handlers = &program.Site{Where: "a handler", Names: []string{"reply"}}

// Deliver hands a message to the node. For a call, it returns the goroutine of the handler.
func Deliver(src int, m *Message) *sched.Goroutine {
	if m.isReply {
		takeReply(src, m)
		return nil
	} else if m.route["idle"] != nil {
		return nil
	} else if m.route["socket"] != nil {
		sched.Spawn(handlers, func() { deliverToSocket(src, m) })
		return nil
	}
	if len(live.services) == 0 && m.route == nil {
		live.matching.turnAway(src, m)
		return nil
	}
	g := sched.Spawn(handlers, func() {
		if m.route != nil {
			answer(src, m)
		} else if body := handle(m); body != nil {
			sendReply(src, m, body)
		}
	})
	g.Serves, g.Client = m.callWith(src), clientBehind(src, m)
	return g
}
