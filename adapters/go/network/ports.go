// The stand-ins of HTTP and gRPC send their calls to a port instead of a named service.

package network

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"reflect"
	"syscall"

	"scrutineer/codec"
	"scrutineer/jsonbuf"
	"scrutineer/lists"
	"scrutineer/node"
	"scrutineer/sched"
	contexts "scrutineer/standin/context"
	"scrutineer/state"
	"scrutineer/step"
)

// A Packet is a request or a response that is to be sent.
type Packet struct {
	Name     string         // Traces show the message under this name.
	Payload  any            // Payload points to a struct, whose fields become members of the message.
	Shown    jsonbuf.Object // Traces also show these members, but no receiver reads them.
	Envelope any            // The receiver needs the envelope besides the payload. Traces hide it.
}

// Received is a packet that has arrived.
type Received struct {
	From    int
	message *Message `state:"-"` // The state shows the message as the call that the handler serves.
}

// Payload decodes the packet's payload into a struct.
func (r Received) Payload(into any) { r.message.decode(into, codec.Decoder{}) }

// Envelope decodes the packet's envelope into a variable.
func (r Received) Envelope(into any) { codec.Decoder{}.Into(into, r.message.route["with"]) }

// A Server answers the calls to a port. It may reply more than once, or never.
type Server interface {
	serving() *Serving
	Protocol() string
	Answer(ctx context.Context, call Received, reply func(Packet))
}

// A Port is open from Listen until Close. States contain the names of the fields.
type Port struct {
	Number int
	server Server
	base   context.Context // The handlers' contexts derive from this one.
	mark   state.WaitPoint

	backlog  []*Stream `state:"-"` // These connections wait for Accept. A search has none.
	Deadline Deadline  `state:"-"`
}

// Listen opens a port. For the number 0 it takes the port of the node's address, if that is free.
func Listen(address string) (*Port, error) {
	_, number := split(address)
	if number == 0 {
		_, number = split(Address(node.Index))
	} else if live.ports[number] != nil {
		return nil, os.NewSyscallError("bind", syscall.EADDRINUSE)
	}
	return ListenFrom(number), nil
}

// ListenFrom opens the first free port from this number on.
func ListenFrom(number int) *Port {
	for live.ports[number] != nil {
		number++
	}
	live.ports[number] = &Port{Number: number}
	return live.ports[number]
}

// IsOpen is false after Close.
func (p *Port) IsOpen() bool { return live.ports[p.Number] == p }

// Close makes the port refuse all further calls.
func (p *Port) Close() {
	delete(live.ports, p.Number)
	for _, s := range p.backlog {
		s.reset()
	}
	sched.WakeAll(&p.mark)
}

// Serving is embedded in each Server. It keeps track of listeners and running handlers.
type Serving struct {
	IsStopped bool
	isCut     bool // The replies of running handlers reach nobody.
	listeners []net.Listener
	handlers  []*context.CancelFunc `state:"-"` // The state shows the handlers' goroutines instead.
	drained   chan struct{}
}

func (s *Serving) serving() *Serving { return s }

// Serve passes the listener's calls to the server. It returns nil after Stop.
func (s *Serving) Serve(base context.Context, listener net.Listener, server Server) error {
	defer listener.Close()
	if s.IsStopped {
		return nil
	}
	s.listeners = append(s.listeners, listener)
	if _, number := split(listener.Addr().String()); live.ports[number] != nil {
		live.ports[number].server, live.ports[number].base = server, base
		sched.WakeAll(&live.ports[number].mark)
	}
	connection, err := listener.Accept()
	if connection != nil {
		sched.Refuse("a server needs a listener from net.Listen")
	} else if s.IsStopped {
		return nil
	}
	return err
}

// Stop closes the listeners. With `cuts` it also closes the connections of the running handlers.
func (s *Serving) Stop(cuts bool) {
	s.IsStopped, s.isCut = true, s.isCut || cuts
	for _, one := range s.listeners {
		_ = one.Close() // The listener may be closed already.
	}
	for i := 0; cuts && i < len(s.handlers); i++ {
		(*s.handlers[i])()
	}
}

// Drain waits until no handler runs.
func (s *Serving) Drain(ctx context.Context) error {
	if len(s.handlers) == 0 {
		return nil
	} else if s.drained == nil {
		s.drained = make(chan struct{})
	}
	if sched.Select(sched.In[struct{}](s.drained).Case, sched.In(ctx.Done()).Case) == 0 {
		return nil
	}
	return ctx.Err()
}

// body begins a body, as bodyOf does.
func (p Packet) body(route string) []byte {
	body := append(jsonbuf.String([]byte(`{"type":`), p.Name), ',')
	if payload := reflect.Indirect(reflect.ValueOf(p.Payload)); payload.IsValid() {
		body = codec.AppendMembers(body, payload)
	}
	if len(p.Shown) > 0 {
		shown, _ := json.Marshal(p.Shown) // Values that come from JSON always marshal.
		body = append(append(body, shown[1:len(shown)-1]...), ',')
	}
	body = append(append(append(body, `"service":{`...), route...), `"with":`...)
	return append(codec.AppendPublic(body, reflect.ValueOf(p.Envelope)), "},"...)
}

// Dial is called before each new connection. It returns the context's error or a net.Error.
func Dial(ctx context.Context, address string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if numberOf(address) == node.Index || !sched.Fails(step.DialFault, "dial", address) {
		return nil
	}
	return refusalAt(address)
}

func refusalAt(address string) error {
	host, port := split(address)
	ip := net.ParseIP(host)
	if peer := numberOf(address); peer >= 0 {
		ip = TCPAddress(peer).IP
	}
	return &net.OpError{Op: "dial", Net: "tcp", Addr: &net.TCPAddr{IP: ip, Port: port},
		Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
}

// Exchange sends a request, and waits for the response. It fails with the same errors as Dial.
func Exchange(ctx context.Context, protocol, address string, request Packet) (Received, error) {
	peer := Number(address)
	_, port := split(address)
	body := request.body(fmt.Sprintf(`"protocol":%q,"port":%d,`, protocol, port))
	reply, err := exchange(ctx, peer, request.Name, jsonbuf.Close(body, '}'))
	failure := func(operation, call string, number syscall.Errno) error {
		return &net.OpError{Op: operation, Net: "tcp", Err: os.NewSyscallError(call, number),
			Addr: &net.TCPAddr{IP: TCPAddress(peer).IP, Port: port}}
	}
	// A lost call must not look refused, because the peer may have received it.
	if err == ErrLost || err == nil && reply.route["cut"] != nil {
		err = failure("read", "read", syscall.ECONNRESET)
	} else if err == nil && reply.route["refused"] != nil {
		err = failure("dial", "connect", syscall.ECONNREFUSED)
	}
	return Received{peer, reply}, err
}

// answer runs in the goroutine of a handler.
func answer(src int, m *Message) {
	number, _ := m.route["port"].(json.Number).Int64()
	port := live.ports[int(number)]
	for port != nil && port.IsOpen() && port.server == nil {
		sched.Park(&port.mark)
	}
	if port == nil || !port.IsOpen() || port.server.Protocol() != m.route["protocol"] {
		sched.Remark(fmt.Sprintf("a call is refused, since its receiver serves no %s on port %d",
			m.route["protocol"], number))
		refuse(src, m)
		return
	}
	s := port.server.serving()
	ctx, cancel := contexts.WithCancel(port.base)
	defer cancel()
	s.handlers = append(s.handlers, &cancel)
	var own *OpenCall
	for _, c := range live.calls {
		if own == nil && src == node.Index && live.matching.belongs(src, m, c) {
			own = c
		}
	}
	sched.ForgetTouches()
	port.server.Answer(ctx, Received{src, m}, func(p Packet) {
		if s.isCut {
			sendFailure(src, m, `"cut":true,`, "connection reset")
		} else if own != nil && own.reply != nil {
			// No network lies between a node and itself, so the rest of a flushed reply arrives.
			own.reply = live.matching.reply(src, m, p.body("")).parsed()
		} else {
			sendReply(src, m, p.body(""))
		}
	})
	if s.handlers = lists.Without(s.handlers, &cancel); len(s.handlers) == 0 && s.drained != nil {
		sched.Close(s.drained)
	}
}
