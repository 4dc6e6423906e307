// A whole client reaches its store through sockets, and nothing here knows the store's protocol.
// Scrutineer carries the bytes, and causes faults; see programs/simulation/cluster/connections.h.

package network

import (
	"context"
	"encoding/hex"
	"net"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"scrutineer/jsonbuf"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/trail"
)

// StoreIP is the address of each host that is not a node.
var StoreIP = net.IPv4(127, 0, 2, 1)

type storeSockets struct {
	toStore   []*Stream // A socket's number is its index plus 1. A closed one is nil.
	events    []byte    // The current step has these entries of the member `sockets`.
	hasFailed bool      // An operation on one of the sockets has failed.
}

// IsStore reports whether a dial to this address reaches the store.
func IsStore(address string) bool { return program.Build.HasWholeClients && !IsNode(address) }

// StorePrefix, if set, begins the store's address. Nobody listens at any other one.
var StorePrefix string

// IsNobody reports whether each dial to this address of the store's network is refused.
func IsNobody(address string) bool {
	return IsStore(address) && !strings.HasPrefix(address, StorePrefix)
}

func (s *Stream) isToStore() bool { return s.peer == storeIndex }

// tell adds an event of this socket to the answer. `more` has its further members.
func (s *Stream) tell(event string, more []byte) {
	sched.Touch()
	text := strconv.AppendInt(append(live.events, `{"socket":`...), int64(s.id), 10)
	text = append(append(append(text, `,"event":"`...), event...), '"')
	live.events = append(append(text, more...), "},"...)
}

// AppendSockets adds the member `sockets` to an answer, unless the step has used none.
func AppendSockets(text []byte) []byte {
	if len(live.events) == 0 {
		return text
	}
	return jsonbuf.Close(append(append(text, `,"sockets":[`...), live.events...), ']')
}

// didAtStore names no line in a client's own goroutine, since it would tell the user nothing.
func didAtStore(fact string) {
	if trail.Watching && program.IsBelowOwnLine() {
		trail.DidHere(fact, trail.ChangesNetwork)
	} else {
		trail.Did(fact)
	}
}

var awaitsStore = &sched.Call{Method: "its request", Peer: "the store"}

// ConnectToStore waits for the end of the dial, or of the context. TCP gives up an idle connection
// after `keepAlive` of silence, unless that is 0.
func ConnectToStore(ctx context.Context, address string, keepAlive time.Duration) (*Stream, error) {
	if sched.Admit(); sched.IsLoading() || sched.IsOutside() {
		sched.Refuse("only a node can dial the store; move this call into a function that it runs")
	}
	host, port := split(address)
	s := &Stream{streamKey: streamKey{storeIndex, len(live.toStore) + 1, true},
		Local:  &net.TCPAddr{IP: TCPAddress(node.Index).IP, Port: nextOwnPort()},
		Remote: &net.TCPAddr{IP: net.ParseIP(host), Port: port}, isDialling: true}
	if s.Remote.IP == nil {
		s.Remote.IP = StoreIP
	}
	if IsNobody(address) {
		return s, os.NewSyscallError("connect", syscall.ECONNREFUSED)
	}
	// A client may give up on a slow store without any error of a socket.
	node.Current.HasStartMetFailure = !live.starter.HasEnded()
	live.toStore = append(live.toStore, s)
	didAtStore("dials the store")
	s.tell("dial", jsonbuf.Positive(jsonbuf.Member([]byte(","), "address", address), "keepalive",
		keepAlive.Microseconds()))
	g := sched.Me()
	g.Calls = awaitsStore
	sched.Await(ctx, &s.mark, func() bool { return !s.isDialling })
	if g.Calls = nil; !s.isDialling && s.isOpen {
		return s, nil
	}
	live.hasFailed = true
	_ = s.Close() // Nobody else has the stream yet.
	return s, os.NewSyscallError("connect", s.failure())
}

func (s *Stream) writeToStore(bytes []byte) {
	const head = `,"data":"`
	member := make([]byte, len(head)+2*len(bytes), len(head)+2*len(bytes)+1)
	hex.Encode(member[copy(member, head):], bytes)
	didAtStore("writes to the store")
	s.tell("data", append(member, '"'))
	s.awaitsReply = true
}

// closeAtStore says nothing about a connection that Scrutineer has ended itself.
func (s *Stream) closeAtStore() {
	if live.toStore[s.id-1] = nil; s.ofPeer != broken {
		s.tell("end", nil)
	}
	live.hasFailed = live.hasFailed || s.awaitsReply || s.ofPeer != notEnded
}

var socketErrors = map[string]syscall.Errno{"refused": syscall.ECONNREFUSED,
	"reset": syscall.ECONNRESET, "timeout": syscall.ETIMEDOUT}

// DeliverToSocket handles the request `socket`. `data` is written in hexadecimal.
func DeliverToSocket(number int, event, data string) {
	s := SocketToStore(number)
	if s == nil || s.ofPeer == broken {
		return
	}
	cause := "whose connection ends"
	switch s.isDialling, s.awaitsReply = false, false; event {
	case "open":
		s.isOpen, cause = true, "with its connection"
	case "data":
		bytes, _ := hex.DecodeString(data) // Scrutineer has encoded them.
		s.unread, cause = append(s.unread, string(bytes)), "with the reply"
	case "end":
		s.ofPeer = closed
	default:
		s.ofPeer, s.errno, cause = broken, socketErrors[event], "whose connection fails"
	}
	sched.WakeAllWith(&s.mark, cause)
}

// SocketToStore returns the open socket with this number, or nil.
func SocketToStore(number int) *Stream {
	if number < 1 || number > len(live.toStore) {
		return nil
	}
	return live.toStore[number-1]
}

// Number returns the number of a socket to the store, and 0 for a connection to a peer.
func (s *Stream) Number() int {
	if !s.isToStore() {
		return 0
	}
	return s.id
}

// IsStoreToBlame reports whether a failed or an unanswered request may be delaying the node.
func IsStoreToBlame() bool {
	for _, s := range live.toStore {
		if s != nil && (s.isDialling || s.awaitsReply || s.ofPeer != notEnded) {
			return true
		}
	}
	return live.hasFailed
}
