// Calls as messages.
//
// A call has no serial number, which would make each heartbeat a new message. Its reply repeats it
// instead. So a node has finitely many messages, but may have only one of two equal calls open.

package sim

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"unsafe"

	"scrutineer/sched"
)

// ErrLost is the error of a call that fails. The peer may or may not have got it.
var ErrLost = errors.New("the call has failed")

// A message is a call or its reply. The fields of a struct are members of the body, so that traces
// show them; they begin with a capital, and our own members do not.
type message struct {
	service, method string
	members         map[string]any
	route           map[string]any // the hidden part of a call to a port, or of its reply
	call            string         // the body of the call, in one spelling
	keys            map[int]string // of that call, by peer
	isReply         bool
	isOneWay        bool
}

type sentMessage struct {
	dest int
	body []byte
	call string // its name, if it goes to the store
}

type openCall struct {
	peer      int
	key       string // method, peer and body
	goroutine *sched.Goroutine
	context   context.Context // nil if it cannot end
	reply     *message        // nil if the call has failed
}

func messageOf(tree any) *message {
	m := &message{members: tree.(map[string]any)}
	call := m.members
	if repeated, isReply := m.members["in_reply_to"]; isReply {
		m.isReply, call = true, repeated.(map[string]any)
	}
	text, _ := json.Marshal(call) // it sorts the members
	m.method, m.call = call["type"].(string), string(text)
	m.service, _ = call["service"].(string)
	m.service, _, m.isOneWay = strings.Cut(m.service, oneWay)
	m.route, _ = m.members["service"].(map[string]any)
	return m
}

// Bodies in real time may have random numbers, so each run has a cache of its own.
var parsedBodies, realBodies = map[string]*message{}, map[string]*message{}

func parseBody(body []byte) *message {
	cache := parsedBodies
	if sched.IsTimeReal() {
		cache = realBodies
	}
	m := cache[string(body)]
	if m == nil {
		m = messageOf(parse(body))
		cache[string(body)] = m
	}
	return m
}

func (m *message) key(peer int) string {
	if m.keys == nil {
		m.keys = map[int]string{}
	}
	if m.keys[peer] == "" {
		m.keys[peer] = m.method + " " + nameOf(peer) + " " + m.call
	}
	return m.keys[peer]
}

func withoutStamps(body []byte) []byte {
	if hasTicks() && sched.HasStamp(string(body)) {
		sched.Refuse("a timestamp goes to another node, but each node has a clock of its own; " +
			"send a duration, or let the adapter leave the timestamp out")
	}
	text, hasAny := sched.WithoutStamps(*(*string)(unsafe.Pointer(&body)))
	if !hasAny {
		return body
	}
	sched.Bound("a time stamp in a message always says the time of the start")
	return []byte(text)
}

// replyWith closes the body of a reply to this call.
func (m *message) replyWith(body []byte) []byte {
	return append(append(append(withoutStamps(body), `"in_reply_to":`...), m.call...), '}')
}

func hasMembers(t reflect.Type) bool {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t != nil && t.Kind() == reflect.Struct && t != timeType
}

// bodyOf begins a body; the caller adds members, and closes it.
func bodyOf(kind string, payload reflect.Value) []byte {
	body := append(sched.AppendText([]byte(`{"type":`), kind), ',')
	for payload.Kind() == reflect.Pointer {
		payload = payload.Elem()
	}
	if payload.IsValid() && hasMembers(payload.Type()) {
		return encodeFields(body, payload, false, "term")
	}
	return append(encode(append(body, `"value":`...), payload, false), ',')
}

func (m *message) decode(into any, d decoder) {
	if hasMembers(reflect.TypeOf(into)) {
		d.termKey = "term"
		d.into(into, m.members)
	} else {
		d.into(into, m.members["value"])
	}
}

var waitsForReply = &sched.Site{Where: "a call", Names: []string{"context"}}

// exchange sends a call, and waits for its end.
func (l *life) exchange(ctx context.Context, peer int, body []byte) (*message, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	body = withoutStamps(body)
	m := parseBody(body)
	c := &openCall{peer: peer, key: m.key(peer), goroutine: sched.Me()}
	if ctx.Done() != nil {
		c.context = ctx
		frame := sched.Enter()
		defer frame.Leave()
		frame.At(waitsForReply, &ctx)
	}
	if older := l.openCall(c.key); older != nil && !sched.IsTimeReal() {
		sched.Abandon("an equal " + m.method + " is open, so the older call never returns")
		l.calls = sched.Without(l.calls, older)
		older.goroutine.Freeze()
	}
	c.goroutine.Calls, l.calls = c.key, append(l.calls, c)
	what := ""
	if sched.Watching {
		what = sched.DidHere("calls "+m.method+" at "+nameOf(peer), sched.ChangesNetwork)
	}
	l.send(peer, body, what)
	if c.isForcedToEnd() {
		sched.ParkUntil(ctx.Done())
	} else {
		sched.Park(nil)
	}
	l.calls = sched.Without(l.calls, c) // if its context has ended it
	// A late reply is dropped if the context has ended, so it cannot stand for a delay after it.
	if c.goroutine.Calls = ""; c.context == nil {
		c.goroutine.Refresh()
	}
	if c.reply != nil {
		return c.reply, nil
	}
	if sched.Watching {
		sched.Did(fmt.Sprintf("gets no reply to %s from %s", m.method, nameOf(peer)))
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return nil, ErrLost
}

func (l *life) openCall(key string) *openCall {
	for _, c := range l.calls {
		if c.key == key {
			return c
		}
	}
	return nil
}

// awaitedCall returns the oldest call that would take a reply with this key; else nil.
func (l *life) awaitedCall(key string) *openCall {
	for _, c := range l.calls {
		if c.key == key && c.ended() == nil {
			return c
		}
	}
	return nil
}

func (l *life) endCall(c *openCall, reply *message) {
	c.reply, l.calls = reply, sched.Without(l.calls, c)
	if err := c.ended(); err != nil {
		c.goroutine.Wake("whose call ends with " + err.Error())
	} else if reply == nil {
		c.goroutine.Wake("whose call fails")
	} else {
		c.goroutine.Wake("with the reply")
	}
}

func (l *life) send(dest int, body []byte, what string) {
	if sched.Touch(); dest == sched.Node {
		l.deliver(dest, parseBody(body))
		return
	}
	l.sent = append(l.sent, sentMessage{dest: dest, body: body})
	l.noteCrashPoint(what)
}

func (l *life) sendReply(dest int, call *message, body []byte) {
	what := ""
	if sched.Watching {
		what = "replies"
	}
	l.send(dest, call.replyWith(body), what)
}

var handlers = &sched.Site{Where: "a handler", Names: []string{"reply"}}

// deliver returns the goroutine that serves a call; else nil.
func (l *life) deliver(src int, m *message) *sched.Goroutine {
	if m.isReply {
		if c := l.awaitedCall(m.key(src)); c != nil {
			l.endCall(c, m)
		}
		return nil
	}
	if len(l.services) == 0 && m.route == nil {
		sched.Abandon("a call is lost, since its receiver has registered no service (sim.Register)")
		return nil
	}
	g := sched.Spawn(handlers, func() {
		if m.route != nil {
			l.answer(src, m)
		} else if body := l.handle(m); body != nil {
			l.sendReply(src, m, body)
		}
	})
	g.Serves = m.key(src)
	return g
}
