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

func (l *life) call(peer int, method string, args, reply any, d decoder) error {
	dot := strings.LastIndexByte(method, '.')
	if peer < 0 || peer >= len(l.addresses) || dot < 0 {
		sched.Refuse(fmt.Sprintf(`a call needs a node from 0 to %d and a "Service.Method"; it has %d `+
			"and %q", len(l.addresses)-1, peer, method))
	}
	body := append(bodyOf(method[dot+1:], reflect.ValueOf(args)), `"service":`...)
	body = append(sched.AppendText(body, method[:dot]), '}')
	m, err := l.exchange(context.Background(), peer, body)
	if err != nil {
		return err
	} else if text, hasFailed := m.members["error"]; hasFailed {
		return errors.New(textIn(text))
	} else if reply != nil {
		m.decode(reply, d)
	}
	return nil
}

// handle begins the body of the reply.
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
	if err, hasFailed := failure.(error); hasFailed {
		body := sched.AppendText([]byte(`{"type":`), m.method+"Reply")
		return append(sched.AppendText(append(body, `,"error":`...), err.Error()), ',')
	}
	return bodyOf(m.method+"Reply", reply)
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
