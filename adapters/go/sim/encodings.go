// What gob and JSON do to the arguments and the reply of a call by net/rpc.
//
// A message has the whole value, as codec.go writes it. The caller passes its arguments through the
// real encoding before they leave, and the reply after it has arrived. So the real package decides
// what is dropped, and what remains in a reply that is used twice.

package sim

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"scrutineer/sched"
)

// CallAsGob is Call for net/rpc.
func CallAsGob(peer int, method string, args, reply any) error {
	if sched.IsFirstEdition || isFlat(reflect.TypeOf(args)) && isFlat(reflect.TypeOf(reply)) {
		return live.call(peer, method, args, reply, decoder{skipsZeros: true})
	}
	return callThrough(passGob, peer, method, args, reply)
}

// CallAsJSON is Call for net/rpc/jsonrpc.
func CallAsJSON(peer int, method string, args, reply any) error {
	if sched.IsFirstEdition {
		return CallAsGob(peer, method, args, reply)
	}
	return callThrough(passJSON, peer, method, args, reply)
}

func callThrough(pass func(from, into any) error, peer int, method string, args, reply any) error {
	mustPass := func(from, into any) {
		if err := pass(from, into); err != nil {
			sched.Refuse(fmt.Sprintf("every real call of %s with a %T like this one fails (%v); "+
				"change the type, or use sim.Call", method, from, err))
		}
	}
	if v := reflect.ValueOf(args); reflect.Indirect(v).IsValid() {
		encode(nil, v, false) // gob would follow a cycle for ever
		sent := reflect.New(v.Type())
		mustPass(args, sent.Interface())
		args = sent.Elem().Interface()
	}
	into := reflect.ValueOf(reply)
	if into.Kind() != reflect.Pointer || into.IsNil() {
		return live.call(peer, method, args, reply, decoder{})
	}
	whole := reflect.New(into.Type().Elem()).Interface()
	err := live.call(peer, method, args, whole, decoder{})
	if err == nil {
		mustPass(whole, reply)
	}
	return err
}

var flatTypes = map[reflect.Type]bool{nil: true}

// Most messages have only numbers and texts. Our decoder treats these as gob does, and is faster.
func isFlat(t reflect.Type) bool {
	is, isKnown := flatTypes[t]
	if isKnown {
		return is
	}
	isBasic := func(t reflect.Type) bool {
		return (t.Kind() <= reflect.Float64 || t.Kind() == reflect.String) && !encodesItself(t)
	}
	value := t
	if t.Kind() == reflect.Pointer {
		value = t.Elem()
	}
	if is = isBasic(value); value.Kind() == reflect.Struct && !encodesItself(value) {
		is = true
		for i := 0; i < value.NumField(); i++ {
			is = is && value.Field(i).IsExported() && isBasic(value.Field(i).Type)
		}
	}
	flatTypes[t] = is
	return is
}

// A gobStream is used again, since gob takes long to learn a type.
type gobStream struct {
	*gob.Encoder
	*gob.Decoder
}

var idleStream *gobStream

func passGob(from, into any) error {
	// The user's GobEncode may wait or end its life, and an error leaves the stream half written.
	stream := idleStream
	if idleStream = nil; stream == nil {
		buffer := new(bytes.Buffer)
		stream = &gobStream{gob.NewEncoder(buffer), gob.NewDecoder(buffer)}
	}
	err := stream.Encode(from)
	if err == nil {
		err = stream.Decode(into)
	}
	if err == nil {
		idleStream = stream
	} else if strings.Contains(err.Error(), "type not registered") {
		// The adapter often runs in the place of main, which would call gob.Register.
		decoder{skipsZeros: true}.into(into, parse(encode(nil, reflect.ValueOf(from), false)))
		return nil
	}
	return err
}

func passJSON(from, into any) error {
	text, err := json.Marshal(from)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}
