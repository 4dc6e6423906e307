// A codec of the user's runs, if it ends in the one of jsonrpc. One that writes bytes is refused by
// its connection.
//
// The real client reads all responses in one goroutine. Here each call reads its own, once it has
// arrived.

package rpc

import (
	"encoding/json"
	"errors"
	"hash/fnv"
	"io"
	"net/rpc"
	"reflect"

	"scrutineer/sched"
	"scrutineer/sim"
)

// With these names here, the code may call the methods of the interfaces.
type (
	ClientCodec = rpc.ClientCodec
	ServerCodec = rpc.ServerCodec
)

func NewClientWithCodec(codec rpc.ClientCodec) *Client { return &Client{codec: codec} }

// A passage is what one goroutine's call has told the innermost codec, or has to learn from it.
type passage struct {
	isOpen, isWritten bool
	peer              int
	method            string
	serial            uint64 `state:"-"`
	args, reply       any
	failure           string
}

func currentPassage() *passage {
	p := sched.Companion[passage](sched.Me())
	if !p.isOpen {
		refuseCodec()
	}
	return p
}

func refuseCodec() {
	sched.Refuse("a codec must hand each call to the codec of jsonrpc, once and at once; let the " +
		"adapter replace the function that makes the client (sim.Replace) by one that uses rpc.NewClient")
}

// A counter would make each heartbeat a new state, and two open calls are never equal.
func serialOf(method string, args any) uint64 {
	hash := fnv.New32a()
	text, _ := json.Marshal(args) // the innermost codec reports the error
	text = append(text, method...)
	_, _ = hash.Write(text)
	return uint64(hash.Sum32())
}

var passing = &sched.Site{Where: "a call through a codec", Names: []string{"codec", "call"}}

func callThrough(codec rpc.ClientCodec, method string, args, reply any) error {
	p := sched.Companion[passage](sched.Me())
	*p = passage{isOpen: true}
	defer func() { *p = passage{} }()
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(passing, &codec, &p)
	request := rpc.Request{ServiceMethod: method, Seq: serialOf(method, args)}
	if err := codec.WriteRequest(&request, args); err != nil {
		return err
	} else if !p.isWritten {
		refuseCodec()
	}
	if reply != nil { // the reply overwrites only what it has, so it goes into a copy
		p.reply = sim.Snapshot(reply)
	}
	if err := sim.CallAsJSON(p.peer, p.method, p.args, p.reply); errors.Is(err, sim.ErrLost) {
		return err
	} else if err != nil {
		p.failure = err.Error()
	}
	var response rpc.Response
	if err := codec.ReadResponseHeader(&response); err != nil {
		return err
	} else if response.Error != "" {
		_ = codec.ReadResponseBody(nil) // the real client also drops this error
		return rpc.ServerError(response.Error)
	} else if err := codec.ReadResponseBody(reply); err != nil {
		return errors.New("reading body " + err.Error())
	}
	return nil
}

type jsonCodec struct {
	peer       int
	connection io.Closer
}

// NewJSONCodec is jsonrpc.NewClientCodec.
func NewJSONCodec(connection io.ReadWriteCloser) rpc.ClientCodec {
	return &jsonCodec{peerOf(connection), connection}
}

func (c *jsonCodec) Close() error { return c.connection.Close() }

func (c *jsonCodec) WriteRequest(request *rpc.Request, args any) error {
	p := currentPassage()
	if p.isWritten {
		refuseCodec()
	} else if _, err := json.Marshal(args); err != nil {
		return err
	}
	p.isWritten, p.peer, p.method, p.serial = true, c.peer, request.ServiceMethod, request.Seq
	if args != nil {
		p.args = sim.Snapshot(args)
	}
	return nil
}

func (*jsonCodec) ReadResponseHeader(response *rpc.Response) error {
	p := currentPassage()
	*response = rpc.Response{ServiceMethod: p.method, Seq: p.serial, Error: p.failure}
	return nil
}

func (*jsonCodec) ReadResponseBody(into any) error {
	p := currentPassage()
	if into == nil {
		return nil
	} else if reflect.TypeOf(into) != reflect.TypeOf(p.reply) {
		sched.Refuse("a codec must read the reply into the type that the call has given; let the " +
			"adapter replace the function that calls (sim.Replace) by one that uses sim.Call")
	}
	reflect.ValueOf(into).Elem().Set(reflect.ValueOf(p.reply).Elem())
	return nil
}
