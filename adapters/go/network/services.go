// A service has methods that other nodes call by name, with net/rpc, sim.Call or sim.Send.

package network

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"scrutineer/codec"
	"scrutineer/jsonbuf"
	"scrutineer/node"
	"scrutineer/sched"
	"scrutineer/step"
	"scrutineer/trail"
)

func callBody(peer int, method string, args any, suffix string) []byte {
	dot := strings.LastIndexByte(method, '.')
	if peer < 0 || peer >= len(live.addresses) || dot < 0 {
		sched.Refuse(fmt.Sprintf(`a call needs a node from 0 to %d and a "Service.Method"; it has %d `+
			"and %q", len(live.addresses)-1, peer, method))
	}
	body := append(bodyOf(method[dot+1:], reflect.ValueOf(args)), `"service":`...)
	return append(jsonbuf.String(body, method[:dot]+suffix), '}')
}

// Call calls "Service.Method" at a peer, and waits for the reply or the end of the context.
func Call(ctx context.Context, peer int, method string, args, reply any, d codec.Decoder) error {
	m, err := callService(ctx, peer, method, args)
	if err != nil {
		return err
	}
	return m.result(reply, d)
}

func callService(ctx context.Context, peer int, method string, args any) (*Message, error) {
	name := method[strings.LastIndexByte(method, '.')+1:]
	return exchange(ctx, peer, name, callBody(peer, method, args, ""))
}

func (m *Message) result(reply any, d codec.Decoder) error {
	if m.route["refused"] != nil {
		return ErrLost
	} else if text, hasFailed := m.members["error"]; hasFailed {
		return errors.New(jsonbuf.StringIn(text))
	} else if reply != nil {
		m.decode(reply, d)
	}
	return nil
}

// Send calls a method at a peer, and expects no reply.
func Send(peer int, method string, args any) {
	body, what := forPeer(callBody(peer, method, args, oneWay)), ""
	if trail.Watching {
		what = trail.DidHere("sends "+Parse(body).method+" to "+node.Name(peer), trail.ChangesNetwork)
	}
	send(Outgoing{dest: peer, body: body}, what)
}

// handle runs the method of a call, and begins the body of its reply. It returns nil if the sender
// expects no reply.
func handle(m *Message) []byte {
	var reply reflect.Value
	var failure any
	if method := methodFor(m); !method.IsValid() {
		step.Bound(fmt.Sprintf("a call fails, since no service has %s.%s", m.service, m.method))
		failure = fmt.Errorf("rpc: can't find method %s.%s", m.service, m.method)
	} else {
		args := reflect.New(method.Type().In(0))
		m.decode(args.Interface(), codec.Decoder{})
		parameters := []reflect.Value{args.Elem()}
		if method.Type().NumIn() > 1 {
			reply = newReply(method.Type().In(1).Elem())
			parameters = append(parameters, reply)
			pointer := reply.Interface()
			sched.Enter().At(handlers, &pointer)
		}
		if results := method.Call(parameters); len(results) > 0 {
			failure = results[0].Interface()
		}
	}
	if m.isOneWay {
		return nil
	} else if err, hasFailed := failure.(error); hasFailed {
		body := jsonbuf.String([]byte(`{"type":`), m.method+"Reply")
		return append(jsonbuf.String(append(body, `,"error":`...), err.Error()), ',')
	}
	return bodyOf(m.method+"Reply", reply)
}

func newReply(t reflect.Type) reflect.Value {
	reply := reflect.New(t)
	if t.Kind() == reflect.Map {
		reply.Elem().Set(reflect.MakeMap(t))
	}
	return reply
}

type methodInfo struct {
	index    int
	hasReply bool
}

// Asking a type for its methods would take longer than all the rest of a call.
var methodsByType = map[reflect.Type]map[string]methodInfo{}

func methodsOf(t reflect.Type) map[string]methodInfo {
	methods, isKnown := methodsByType[t]
	if !isKnown {
		methods = map[string]methodInfo{}
		for i := 0; i < t.NumMethod(); i++ {
			m := t.Method(i)
			hasReply := m.Type.NumIn() == 3 && m.Type.In(2).Kind() == reflect.Pointer
			if (hasReply || m.Type.NumIn() == 2 && !m.Type.IsVariadic()) && m.Type.NumOut() < 2 {
				methods[m.Name] = methodInfo{i, hasReply}
			}
		}
		methodsByType[t] = methods
	}
	return methods
}

func methodFor(m *Message) (method reflect.Value) {
	if service, ok := live.services[m.service]; ok {
		info, ok := methodsOf(reflect.TypeOf(service))[m.method]
		if ok && (info.hasReply || m.isOneWay) {
			return reflect.ValueOf(service).Method(info.index)
		}
	}
	return method
}

// Register adds a service, and returns the errors of net/rpc. The default name is its type's.
func Register(name string, service any, mayLackReplies bool) error {
	t := reflect.TypeOf(service)
	if name == "" && t.Kind() == reflect.Pointer {
		name = t.Elem().Name()
	} else if name == "" {
		name = t.Name()
	}
	isSuitable := false
	for _, info := range methodsOf(t) {
		isSuitable = isSuitable || info.hasReply || mayLackReplies
	}
	if !isSuitable {
		return fmt.Errorf("rpc.Register: type %v has no exported methods of suitable type", t)
	}
	live.services[name] = service
	return nil
}
