// Calls that go to a port, for the stand-ins of HTTP and gRPC. An adapter needs none of this.

package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"reflect"
	"syscall"

	"scrutineer/sched"
	contexts "scrutineer/standin/context"
)

// A Packet is a request or a response that is to be sent.
type Packet struct {
	Name     string // of the message in traces
	Payload  any    // a pointer to a struct; its fields become members of the message
	Shown    Object // further members, which no receiver reads
	Envelope any    // what the receiver needs beyond the payload; traces hide it
}

// Received is a packet that has arrived.
type Received struct {
	From    int
	message *message `state:"-"` // a handler's goroutine has it in its key
}

// Payload fills the struct.
func (r Received) Payload(into any) { r.message.decode(into, decoder{}) }

// Envelope fills the variable.
func (r Received) Envelope(into any) { decoder{}.into(into, r.message.route["with"]) }

// A Server answers the calls to a port. It may reply more than once, or never.
type Server interface {
	serving() *Serving
	Protocol() string
	Answer(ctx context.Context, call Received, reply func(Packet))
}

// A Port is open from its Listen to its Close.
type Port struct {
	Number int
	server Server
	base   context.Context // of its handlers
	mark   sched.Mark
}

// Listen opens a port. For the number 0 it takes the port of the node's address, if that is free.
func Listen(address string) (*Port, error) {
	_, number := split(address)
	if number == 0 {
		_, number = split(Address(sched.Node))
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

// Wait returns when the port is closed.
func (p *Port) Wait() {
	for p.IsOpen() {
		sched.Park(&p.mark)
	}
}

// Close refuses all further calls.
func (p *Port) Close() {
	delete(live.ports, p.Number)
	sched.WakeAll(&p.mark)
}

// Serving is the part that all servers have.
type Serving struct {
	IsStopped bool
	isCut     bool // the replies of running handlers reach nobody
	listeners []net.Listener
	handlers  []*context.CancelFunc `state:"-"` // their goroutines are in the state
	drained   chan struct{}
}

func (s *Serving) serving() *Serving { return s }

// Serve gives the listener's calls to the server. It returns nil after Stop.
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

// Stop closes the listeners, and perhaps the connections of the running handlers.
func (s *Serving) Stop(cuts bool) {
	s.IsStopped, s.isCut = true, s.isCut || cuts
	for _, one := range s.listeners {
		_ = one.Close() // it may be closed already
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
	body := append(sched.AppendText([]byte(`{"type":`), p.Name), ',')
	if payload := reflect.Indirect(reflect.ValueOf(p.Payload)); payload.IsValid() {
		body = encodeFields(body, payload, false, "term")
	}
	if len(p.Shown) > 0 {
		shown, _ := json.Marshal(p.Shown) // they come from JSON
		body = append(append(body, shown[1:len(shown)-1]...), ',')
	}
	body = append(append(append(body, `"service":{`...), route...), `"with":`...)
	return append(encode(body, reflect.ValueOf(p.Envelope), false), "},"...)
}

// Dial comes before a new connection. Its error is the context's, or a net.Error.
func Dial(ctx context.Context, address string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	peer := numberOf(address)
	if peer == sched.Node || !sched.Fails(sched.DialFault, "dial", address) {
		return nil
	}
	host, port := split(address)
	ip := net.ParseIP(host)
	if peer >= 0 {
		ip = TCPAddress(peer).IP
	}
	return &net.OpError{Op: "dial", Net: "tcp", Addr: &net.TCPAddr{IP: ip, Port: port},
		Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
}

// Exchange sends a request, and waits for the response. Its error is the context's, or a net.Error.
func Exchange(ctx context.Context, protocol, address string, request Packet) (Received, error) {
	peer := Number(address)
	_, port := split(address)
	body := request.body(fmt.Sprintf(`"protocol":%q,"port":%d,`, protocol, port))
	reply, err := live.exchange(ctx, peer, closed(body, '}'))
	failure := func(operation, call string, number syscall.Errno) error {
		return &net.OpError{Op: operation, Net: "tcp", Err: os.NewSyscallError(call, number),
			Addr: &net.TCPAddr{IP: TCPAddress(peer).IP, Port: port}}
	}
	// After a lost call the error is not "refused", since the peer may have got it.
	if err == ErrLost || err == nil && reply.route["cut"] != nil {
		err = failure("read", "read", syscall.ECONNRESET)
	} else if err == nil && reply.route["refused"] != nil {
		err = failure("dial", "connect", syscall.ECONNREFUSED)
	}
	return Received{peer, reply}, err
}

// answer runs in the goroutine of a handler.
func (l *life) answer(src int, m *message) {
	number, _ := m.route["port"].(json.Number).Int64()
	port := l.ports[int(number)]
	for port != nil && port.IsOpen() && port.server == nil {
		sched.Park(&port.mark)
	}
	failure := func(route, text string) []byte {
		return Packet{Name: m.method + "Reply", Shown: Object{"error": text}}.body(route)
	}
	if port == nil || !port.IsOpen() || port.server.Protocol() != m.route["protocol"] {
		sched.Remark(fmt.Sprintf("a call is refused, since its receiver serves no %s on port %d",
			m.route["protocol"], number))
		l.sendReply(src, m, failure(`"refused":true,`, "connection refused"))
		return
	}
	s := port.server.serving()
	ctx, cancel := contexts.WithCancel(port.base)
	defer cancel()
	s.handlers = append(s.handlers, &cancel)
	var own *openCall
	if src == sched.Node {
		own = l.openCall(m.key(src))
	}
	sched.ForgetTouches()
	port.server.Answer(ctx, Received{src, m}, func(p Packet) {
		if s.isCut {
			l.sendReply(src, m, failure(`"cut":true,`, "connection reset"))
		} else if own != nil && own.reply != nil { // no network loses the rest of a flushed reply
			own.reply = parseBody(m.replyWith(p.body("")))
		} else {
			l.sendReply(src, m, p.body(""))
		}
	})
	if s.handlers = sched.Without(s.handlers, &cancel); len(s.handlers) == 0 && s.drained != nil {
		sched.Close(s.drained)
	}
}
