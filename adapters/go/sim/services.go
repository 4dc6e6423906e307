// Calls of methods by their names, as net/rpc and sim.Call make them.

package sim

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"scrutineer/sched"
)

// oneWay follows the service's name in a message of Send.
const oneWay = " (one way)"

func (l *life) callBody(peer int, method string, args any, kind string) []byte {
	dot := strings.LastIndexByte(method, '.')
	if peer < 0 || peer >= len(l.addresses) || dot < 0 {
		sched.Refuse(fmt.Sprintf(`a call needs a node from 0 to %d and a "Service.Method"; it has %d `+
			"and %q", len(l.addresses)-1, peer, method))
	}
	body := append(bodyOf(method[dot+1:], reflect.ValueOf(args)), `"service":`...)
	return append(sched.AppendText(body, method[:dot]+kind), '}')
}

func (l *life) call(peer int, method string, args, reply any, d decoder) error {
	return l.callUntil(context.Background(), peer, method, args, reply, d)
}

func (l *life) callUntil(ctx context.Context, peer int, method string, args, reply any, d decoder,
) error {
	m, err := l.exchange(ctx, peer, l.callBody(peer, method, args, ""))
	if err != nil {
		return err
	} else if text, hasFailed := m.members["error"]; hasFailed {
		return errors.New(textIn(text))
	} else if reply != nil {
		m.decode(reply, d)
	}
	return nil
}

// handle begins the body of the reply; nil if the sender expects none.
func (l *life) handle(m *message) []byte {
	var reply reflect.Value
	var failure any
	if method := l.methodFor(m); !method.IsValid() {
		sched.Bound(fmt.Sprintf("a call fails, since no service has %s.%s", m.service, m.method))
		failure = fmt.Errorf("rpc: can't find method %s.%s", m.service, m.method)
	} else {
		args := reflect.New(method.Type().In(0))
		m.decode(args.Interface(), decoder{})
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
		body := sched.AppendText([]byte(`{"type":`), m.method+"Reply")
		return append(sched.AppendText(append(body, `,"error":`...), err.Error()), ',')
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

type methodPlace struct {
	index    int
	hasReply bool
}

// To ask a type for its methods takes longer than all the rest of a call.
var methodPlaces = map[reflect.Type]map[string]methodPlace{}

func methodsOf(t reflect.Type) map[string]methodPlace {
	places, isKnown := methodPlaces[t]
	if !isKnown {
		places = map[string]methodPlace{}
		for i := 0; i < t.NumMethod(); i++ {
			m := t.Method(i)
			hasReply := m.Type.NumIn() == 3 && m.Type.In(2).Kind() == reflect.Pointer
			if (hasReply || m.Type.NumIn() == 2 && !m.Type.IsVariadic()) && m.Type.NumOut() < 2 {
				places[m.Name] = methodPlace{i, hasReply}
			}
		}
		methodPlaces[t] = places
	}
	return places
}

func (l *life) methodFor(m *message) (method reflect.Value) {
	if service, ok := l.services[m.service]; ok {
		place, ok := methodsOf(reflect.TypeOf(service))[m.method]
		if ok && (place.hasReply || m.isOneWay) {
			return reflect.ValueOf(service).Method(place.index)
		}
	}
	return method
}

// TryRegister is RegisterName with the errors of net/rpc. An empty name stands for the type's.
func TryRegister(name string, service any) error { return register(name, service, false) }

func register(name string, service any, mayLackReplies bool) error {
	t := reflect.TypeOf(service)
	if name == "" && t.Kind() == reflect.Pointer {
		name = t.Elem().Name()
	} else if name == "" {
		name = t.Name()
	}
	isSuitable := false
	for _, place := range methodsOf(t) {
		isSuitable = isSuitable || place.hasReply || mayLackReplies
	}
	if !isSuitable {
		return fmt.Errorf("rpc.Register: type %v has no exported methods of suitable type", t)
	}
	live.services[name] = service
	return nil
}
