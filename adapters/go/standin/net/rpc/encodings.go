package rpc

import (
	"fmt"
	"io"
	"net/rpc"
	"reflect"

	"scrutineer/codec"
	"scrutineer/network"
	"scrutineer/sched"
)

// An encoding passes a value through gob or JSON.
type encoding = func(from, into any) error

// gobFor returns nil if our own decoder would treat both values as gob does.
func gobFor(args, reply any) encoding {
	if codec.IsFlat(reflect.TypeOf(args)) && codec.IsFlat(reflect.TypeOf(reply)) {
		return nil
	}
	return codec.PassGob
}

// callWith makes a call whose messages carry whole values. It passes the arguments through the real
// encoding before they leave, and the reply after it has arrived.
func callWith(pass encoding, c *network.Connection, method string, args, reply any) error {
	if c.HasEnded() { // The real client never dials again.
		return rpc.ErrShutdown
	}
	call := func(args, reply any, d codec.Decoder) error {
		err := c.Call(method, args, reply, d)
		if err == nil || err == io.ErrUnexpectedEOF || err == network.ErrLost {
			return err
		}
		return rpc.ServerError(err.Error())
	}
	if pass == nil {
		return call(args, reply, codec.Decoder{SkipsZeros: true})
	}
	mustPass := func(from, into any) {
		if err := pass(from, into); err != nil {
			sched.Refuse(fmt.Sprintf("every real call of %s with a %T like this one fails (%v); "+
				"change the type, or use sim.Call", method, from, err))
		}
	}
	if v := reflect.ValueOf(args); reflect.Indirect(v).IsValid() {
		codec.AppendPublic(nil, v) // Refuse a cycle, which gob would follow for ever.
		sent := reflect.New(v.Type())
		mustPass(args, sent.Interface())
		args = sent.Elem().Interface()
	}
	into := reflect.ValueOf(reply)
	if into.Kind() != reflect.Pointer || into.IsNil() {
		return call(args, reply, codec.Decoder{})
	}
	whole := reflect.New(into.Type().Elem()).Interface()
	err := call(args, whole, codec.Decoder{})
	if err == nil {
		mustPass(whole, reply)
	}
	return err
}
