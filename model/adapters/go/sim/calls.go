// Calls as messages.
//
// A call has no serial number, which would make each heartbeat a new message. Its reply repeats it
// instead. So a node has finitely many messages, but may have only one of two equal calls open.

package sim

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"scrutineer/sched"
)

// ErrLost is the error of a call that fails. The peer may or may not have got it.
var ErrLost = errors.New("the call has failed")

// A message is a call or its reply. The fields of a struct are members of the body, so that traces
// show them; they begin with a capital, and our own members do not.
type message struct {
	service, method string
	members         map[string]any
	call            string // the body of the call, in one spelling
	isReply         bool
}

type sentMessage struct {
	dest int
	body []byte
}

type openCall struct {
	key       string // method, peer and body
	goroutine *sched.Goroutine
	reply     *message // nil if the call has failed
}

func messageOf(tree any) *message {
	m := &message{members: tree.(map[string]any)}
	call := m.members
	if repeated, isReply := m.members["in_reply_to"]; isReply {
		m.isReply, call = true, repeated.(map[string]any)
	}
	text, _ := json.Marshal(call) // it sorts the members
	m.service, m.method, m.call = call["service"].(string), call["type"].(string), string(text)
	return m
}

var parsedBodies = map[string]*message{}

func parseBody(body []byte) *message {
	m := parsedBodies[string(body)]
	if m == nil {
		m = messageOf(parse(body))
		parsedBodies[string(body)] = m
	}
	return m
}

func (m *message) key(peer int) string { return m.method + " " + nameOf(peer) + " " + m.call }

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

// CallAsGob is Call with a habit of gob: a zero field does not overwrite what the reply has.
func CallAsGob(peer int, method string, args, reply any) error {
	return live.call(peer, method, args, reply, decoder{skipsZeros: true})
}

func (l *life) call(peer int, method string, args, reply any, d decoder) error {
	dot := strings.LastIndexByte(method, '.')
	if peer < 0 || peer >= len(l.addresses) || dot < 0 {
		sched.Refuse(fmt.Sprintf(`a call needs a node from 0 to %d and a "Service.Method"; it has %d `+
			"and %q", len(l.addresses)-1, peer, method))
	}
	body := append(bodyOf(method[dot+1:], reflect.ValueOf(args)), `"service":`...)
	body = append(sched.AppendText(body, method[:dot]), '}')
	c := &openCall{key: parseBody(body).key(peer), goroutine: sched.Me()}
	if older := l.openCall(c.key); older != nil {
		sched.Bound("an equal " + method[dot+1:] + " is open, so the older call never returns")
		l.calls = sched.Without(l.calls, older)
		older.goroutine.Freeze()
	}
	c.goroutine.Calls, l.calls = c.key, append(l.calls, c)
	if sched.Watching {
		sched.Did(fmt.Sprintf("calls %s at %s (%s)", method[dot+1:], nameOf(peer), sched.Caller()))
	}
	l.send(peer, body)
	sched.Park(nil)
	c.goroutine.Calls, c.goroutine.IsFresh = "", true
	if c.reply == nil {
		return ErrLost
	} else if text, hasFailed := c.reply.members["error"]; hasFailed {
		return errors.New(textIn(text))
	} else if reply != nil {
		c.reply.decode(reply, d)
	}
	return nil
}

func (l *life) openCall(key string) *openCall {
	for _, c := range l.calls {
		if c.key == key {
			return c
		}
	}
	return nil
}

func (l *life) endCall(c *openCall, reply *message) {
	c.reply, l.calls = reply, sched.Without(l.calls, c)
	if reply == nil {
		c.goroutine.Wake("whose call fails")
	} else {
		c.goroutine.Wake("with the reply")
	}
}

func (l *life) send(dest int, body []byte) {
	if dest == sched.Node {
		l.deliver(dest, parseBody(body))
		return
	}
	l.sent = append(l.sent, sentMessage{dest, body})
	l.noteDisk()
}

var handlers = &sched.Site{Where: "a handler", Names: []string{"reply"}}

// deliver returns the goroutine that serves a call; else nil.
func (l *life) deliver(src int, m *message) *sched.Goroutine {
	if m.isReply {
		if c := l.openCall(m.key(src)); c != nil {
			l.endCall(c, m)
		}
		return nil
	}
	if len(l.services) == 0 {
		sched.Bound("a call is lost, since its receiver has registered no service (sim.Register)")
		return nil
	}
	g := sched.Spawn(handlers, func() { l.send(src, l.handle(m)) })
	g.Serves = m.key(src)
	return g
}

// handle returns the body of the reply.
func (l *life) handle(m *message) []byte {
	var reply reflect.Value
	var failure any
	if method := l.methodFor(m); !method.IsValid() {
		sched.Bound(fmt.Sprintf("a call fails, since no service has %s.%s", m.service, m.method))
		failure = fmt.Errorf("rpc: can't find method %s.%s", m.service, m.method)
	} else {
		args := reflect.New(method.Type().In(0))
		m.decode(args.Interface(), decoder{})
		reply = reflect.New(method.Type().In(1).Elem())
		if t := reply.Type().Elem(); t.Kind() == reflect.Map {
			reply.Elem().Set(reflect.MakeMap(t))
		}
		frame, pointer := sched.Enter(), reply.Interface()
		frame.At(handlers, &pointer)
		if results := method.Call([]reflect.Value{args.Elem(), reply}); len(results) > 0 {
			failure = results[0].Interface()
		}
	}
	var body []byte
	if err, hasFailed := failure.(error); hasFailed {
		body = sched.AppendText([]byte(`{"type":`), m.method+"Reply")
		body = append(sched.AppendText(append(body, `,"error":`...), err.Error()), ',')
	} else {
		body = bodyOf(m.method+"Reply", reply)
	}
	return append(append(append(body, `"in_reply_to":`...), m.call...), '}')
}

// To ask a type for its methods takes longer than all the rest of a call.
var methodPlaces = map[reflect.Type]map[string]int{}

func methodsOf(t reflect.Type) map[string]int {
	places, isKnown := methodPlaces[t]
	if !isKnown {
		places = map[string]int{}
		for i := 0; i < t.NumMethod(); i++ {
			m := t.Method(i)
			if m.Type.NumIn() == 3 && m.Type.In(2).Kind() == reflect.Pointer && m.Type.NumOut() < 2 {
				places[m.Name] = i
			}
		}
		methodPlaces[t] = places
	}
	return places
}

func (l *life) methodFor(m *message) (method reflect.Value) {
	if service, ok := l.services[m.service]; ok {
		if place, ok := methodsOf(reflect.TypeOf(service))[m.method]; ok {
			return reflect.ValueOf(service).Method(place)
		}
	}
	return method
}

// TryRegister is RegisterName with the errors of net/rpc. An empty name stands for the type's.
func TryRegister(name string, service any) error {
	t := reflect.TypeOf(service)
	if name == "" && t.Kind() == reflect.Pointer {
		name = t.Elem().Name()
	} else if name == "" {
		name = t.Name()
	}
	if len(methodsOf(t)) == 0 {
		return fmt.Errorf("rpc.Register: type %v has no exported methods of suitable type", t)
	}
	live.services[name] = service
	return nil
}
