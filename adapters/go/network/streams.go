// A connection of TCP has to deliver its bytes once and in order, over a network that does neither.
// So each end always has one call open at the other, whose reply brings the next bytes. If that
// call fails, as after a loss or a crash, the connection breaks.
//
// A read never joins two writes, although a real one may. Much code relies on that, and the finding
// would hide those about its election.

package network

import (
	"context"
	"io"
	"net"
	"os"
	"syscall"

	"scrutineer/jsonbuf"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/random"
	"scrutineer/sched"
	"scrutineer/state"
)

// An ending says why one direction of a connection carries no more bytes.
type ending int

const (
	notEnded   ending = iota
	halfClosed        // The sender still reads.
	closed
	broken
)

type streamKey struct {
	peer, id int
	isDialer bool
}

// A Stream is one end of a connection.
type Stream struct {
	Local, Remote *net.TCPAddr
	Deadline      Deadline // A write never waits, so this is the deadline of reads.
	streamKey

	unread, unsent []string
	own, ofPeer    ending
	request        *Message // The peer waits for the reply to this call.
	replies        int
	isClosed       bool
	// The first operation on a broken connection reports the reset. The first write to a closed one
	// causes it.
	hasMetReset bool
	mark        state.WaitPoint

	// Only a connection to the store uses the other fields.
	isDialling, isOpen, awaitsReply bool
	errno                           syscall.Errno
}

// failure returns the error of a broken connection.
func (s *Stream) failure() syscall.Errno {
	if s.errno == 0 {
		return syscall.ECONNRESET
	}
	return s.errno
}

var receives = &program.Site{Where: "a connection"}

func newStream(key streamKey, ownPort, itsPort int) *Stream {
	if live.streams == nil {
		live.streams = map[streamKey]*Stream{}
	}
	live.streams[key] = &Stream{streamKey: key,
		Local:  &net.TCPAddr{IP: TCPAddress(node.Index).IP, Port: ownPort},
		Remote: &net.TCPAddr{IP: TCPAddress(key.peer).IP, Port: itsPort}}
	return live.streams[key]
}

// Connect waits until the peer has accepted or refused a connection. The adapter's start must not
// wait for a peer, so its dial succeeds, and the connection may break at once.
func Connect(ctx context.Context, address string) (*Stream, error) {
	peer := Number(address)
	_, port := split(address)
	RequireSimulation()
	// The id differs from those of earlier incarnations, and is too small to look like a timestamp.
	id := int(random.Entropy(uint64(len(live.streams))) % (1 << 31))
	s := newStream(streamKey{peer, id, true}, nextOwnPort(), port)
	if sched.Me() == live.starter {
		sched.Spawn(receives, func() { _ = s.connect(context.Background()) })
		return s, nil
	}
	return s, s.connect(ctx)
}

func (s *Stream) connect(ctx context.Context) error {
	if s.call(ctx, "Connect", 0).End != broken {
		sched.Spawn(receives, s.receive)
		return nil
	}
	s.reset()
	return os.NewSyscallError("connect", syscall.ECONNREFUSED)
}

func (s *Stream) call(ctx context.Context, name string, number int) segment {
	request := segment{From: s.Local.Port, To: s.Remote.Port, Stream: s.id, IsToDialer: !s.isDialer,
		Number: number}
	reply, err := exchange(ctx, s.peer, name, jsonbuf.Close(request.body(name), '}'))
	if err != nil {
		return segment{End: broken}
	}
	return segmentIn(reply)
}

// admit answers a dial. A port that serves HTTP or gRPC takes it too, since it may be a mere probe.
func admit(src int, m *Message, got segment) {
	key, port := streamKey{src, got.Stream, false}, live.ports[got.To]
	if live.streams[key] == nil && port == nil {
		sendReply(src, m, segment{End: broken}.body("Refused"))
		return
	} else if live.streams[key] == nil {
		s := newStream(key, got.To, got.From)
		if sched.Spawn(receives, s.receive); port.server == nil {
			port.backlog = append(port.backlog, s)
			sched.WakeAll(&port.mark)
		}
	}
	sendReply(src, m, segment{}.body("Connected"))
}

// Accept waits for a connection.
func (p *Port) Accept() (*Stream, error) {
	err := p.Deadline.await(&p.mark, func() bool {
		return len(p.backlog) > 0 && p.server == nil || !p.IsOpen()
	})
	if !p.IsOpen() {
		return nil, net.ErrClosed
	} else if err != nil {
		return nil, err
	}
	first := p.backlog[0]
	p.backlog = p.backlog[1:]
	return first, nil
}

func (s *Stream) receive() {
	for number := 0; s.ofPeer == notEnded; number++ {
		got := s.call(context.Background(), "Receive", number)
		if port := live.ports[s.Local.Port]; got.Chunks != nil && port != nil && port.server != nil {
			sched.Refuse("a peer writes its own bytes to a server of " + port.server.Protocol() +
				"; let it use that protocol's client")
		}
		if s.unread = append(s.unread, got.Chunks...); got.End > s.ofPeer {
			s.ofPeer = got.End
		}
		if sched.WakeAll(&s.mark); s.ofPeer >= closed {
			s.end(s.ofPeer)
		}
	}
}

// takeRequest ignores the copy of a request that has had its reply.
func takeRequest(src int, m *Message, got segment) {
	if s := live.streams[streamKey{src, got.Stream, got.IsToDialer}]; s == nil {
		sendReply(src, m, segment{End: broken}.body("Reset"))
	} else if got.Number == s.replies {
		s.request = m
		s.flush()
	}
}

func (s *Stream) flush() {
	if s.request == nil || s.unsent == nil && s.own == notEnded {
		return
	}
	name, request, sent := "Data", s.request, segment{Chunks: s.unsent, End: s.own}
	if s.unsent == nil && s.own == broken {
		name = "Reset"
	} else if s.unsent == nil {
		name = "Close"
	}
	s.request, s.unsent, s.replies = nil, nil, s.replies+1
	sendReply(s.peer, request, sent.body(name))
}

func (s *Stream) end(how ending) {
	if how > s.own {
		s.own = how
	}
	s.flush()
}

func (s *Stream) reset() {
	s.ofPeer = broken
	sched.WakeAll(&s.mark)
	s.end(broken)
}

// IsReadable reports whether a read would return at once.
func (s *Stream) IsReadable() bool {
	return len(s.unread) > 0 || s.ofPeer != notEnded || s.isClosed
}

// AwaitReadable waits for that, or for the deadline.
func (s *Stream) AwaitReadable() error { return s.Deadline.await(&s.mark, s.IsReadable) }

// Peek is like Read, but leaves the bytes in the stream.
func (s *Stream) Peek(into []byte) (int, error) {
	if len(s.unread) > 0 {
		return copy(into, s.unread[0]), nil
	}
	return s.Read(into)
}

// Read implements io.Reader.
func (s *Stream) Read(into []byte) (int, error) {
	if g := sched.Me(); s.isToStore() && s.awaitsReply {
		g.Calls = awaitsStore
		defer func() { g.Calls = nil }()
	}
	err := s.Deadline.await(&s.mark, func() bool { return s.IsReadable() || len(into) == 0 })
	switch {
	case s.isClosed:
		err = net.ErrClosed
	case err != nil || len(into) == 0:
	case len(s.unread) > 0:
		count := copy(into, s.unread[0])
		if s.unread[0] = s.unread[0][count:]; s.unread[0] == "" {
			s.unread = s.unread[1:]
		}
		return count, nil
	case s.ofPeer == broken && !s.hasMetReset:
		s.hasMetReset, err = true, os.NewSyscallError("read", s.failure())
	default:
		err = io.EOF
	}
	sched.Poll() // A loop may ignore the error.
	return 0, err
}

// Write implements io.Writer.
func (s *Stream) Write(bytes []byte) (int, error) {
	switch {
	case s.isClosed:
		return 0, net.ErrClosed
	case s.ofPeer >= closed && !s.hasMetReset:
		if s.hasMetReset = true; s.ofPeer == broken {
			return 0, os.NewSyscallError("write", s.failure())
		}
	case s.own != notEnded || s.ofPeer >= closed:
		return 0, os.NewSyscallError("write", syscall.EPIPE)
	case len(bytes) > 0 && s.isToStore():
		s.writeToStore(bytes)
	case len(bytes) > 0:
		didWrite(s.peer)
		s.unsent = append(s.unsent, string(bytes))
		s.flush()
	}
	return len(bytes), nil
}

// CloseWrite lets the peer read to the end, and keeps the other direction open.
func (s *Stream) CloseWrite() error {
	if s.isClosed {
		return net.ErrClosed
	}
	s.end(halfClosed)
	return nil
}

// Close still delivers the bytes that have been written.
func (s *Stream) Close() error {
	if s.isClosed {
		return net.ErrClosed
	}
	if s.isClosed = true; s.isToStore() {
		s.closeAtStore()
	}
	sched.WakeAll(&s.mark)
	s.end(closed)
	return nil
}
