// The user's own codec works if it wraps the codec of jsonrpc. A codec that writes bytes itself is
// refused by its connection.
//
// The real client reads all responses in one goroutine. Here each call reads its own response once
// that has arrived.

package rpc

import (
	"encoding/json"
	"errors"
	"hash/fnv"
	"io"
	"net/rpc"
	"reflect"

	"scrutineer/codec"
	"scrutineer/network"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/state"
)

// These aliases keep the rewriter from refusing the methods of the two interfaces.
type (
	ClientCodec = rpc.ClientCodec
	ServerCodec = rpc.ServerCodec
)

func NewClientWithCodec(codec rpc.ClientCodec) *Client { return &Client{codec: codec} }

// A codecCall carries one goroutine's request from the innermost codec to the network, and the
// response back.
type codecCall struct {
	isOpen, isWritten bool
	connection        *network.Connection
	method            string
	serial            uint64 `state:"-"`
	args, reply       any
	failure           string
}

func currentCall() *codecCall {
	p := state.Companion[codecCall](sched.Me())
	if !p.isOpen {
		refuseCodec()
	}
	return p
}

func refuseCodec() {
	sched.Refuse("a codec must hand each call to the codec of jsonrpc, once and at once; let the " +
		"adapter replace the function that makes the client (sim.Replace) by one that uses " +
		"rpc.NewClient")
}

// serialOf derives the sequence number from the call, because a counter would make each heartbeat a
// new state. Two open calls are never equal.
func serialOf(method string, args any) uint64 {
	hash := fnv.New32a()
	text, _ := json.Marshal(args) // The innermost codec reports the error.
	text = append(text, method...)
	_, _ = hash.Write(text)
	return uint64(hash.Sum32())
}

var passing = &program.Site{Where: "a call through a codec", Names: []string{"codec", "call"}}

func callThrough(own rpc.ClientCodec, method string, args, reply any) error {
	p := state.Companion[codecCall](sched.Me())
	*p = codecCall{isOpen: true}
	defer func() { *p = codecCall{} }()
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(passing, &own, &p)
	request := rpc.Request{ServiceMethod: method, Seq: serialOf(method, args)}
	if err := own.WriteRequest(&request, args); err != nil {
		return err
	} else if !p.isWritten {
		refuseCodec()
	}
	if reply != nil { // A reply may leave fields as they are, so it starts from a copy.
		p.reply = codec.CopyPublic(reply)
	}
	err := callWith(codec.PassJSON, p.connection, p.method, p.args, p.reply)
	if failure, isOfServer := err.(rpc.ServerError); isOfServer {
		p.failure = string(failure)
	} else if err != nil {
		return err
	}
	var response rpc.Response
	if err := own.ReadResponseHeader(&response); err != nil {
		return err
	} else if response.Error != "" {
		_ = own.ReadResponseBody(nil) // The real client also drops this error.
		return rpc.ServerError(response.Error)
	} else if err := own.ReadResponseBody(reply); err != nil {
		return errors.New("reading body " + err.Error())
	}
	return nil
}

type jsonCodec struct {
	connection *network.Connection
	socket     io.Closer
}

// NewJSONCodec implements jsonrpc.NewClientCodec.
func NewJSONCodec(connection io.ReadWriteCloser) rpc.ClientCodec {
	return &jsonCodec{connectionOf(connection), connection}
}

func (c *jsonCodec) Close() error {
	c.connection.Close()
	return c.socket.Close()
}

func (c *jsonCodec) WriteRequest(request *rpc.Request, args any) error {
	p := currentCall()
	if p.isWritten {
		refuseCodec()
	} else if _, err := json.Marshal(args); err != nil {
		return err
	}
	p.isWritten, p.connection = true, c.connection
	p.method, p.serial = request.ServiceMethod, request.Seq
	if args != nil {
		p.args = codec.CopyPublic(args)
	}
	return nil
}

func (*jsonCodec) ReadResponseHeader(response *rpc.Response) error {
	p := currentCall()
	*response = rpc.Response{ServiceMethod: p.method, Seq: p.serial, Error: p.failure}
	return nil
}

func (*jsonCodec) ReadResponseBody(into any) error {
	p := currentCall()
	if into == nil {
		return nil
	} else if reflect.TypeOf(into) != reflect.TypeOf(p.reply) {
		sched.Refuse("a codec must read the reply into the type that the call has given; let the " +
			"adapter replace the function that calls (sim.Replace) by one that uses sim.Call")
	}
	reflect.ValueOf(into).Elem().Set(reflect.ValueOf(p.reply).Elem())
	return nil
}
