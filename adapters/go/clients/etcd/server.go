// This file has the Backend of etcd, and the bound that keeps its states finite.

package etcd

import (
	"encoding/json"
	"fmt"
	"time"

	"scrutineer/datastore"
	"scrutineer/node"
	"scrutineer/sched"
	"scrutineer/sim"
)

// The client checks this often whether it has to send a keep-alive.
const usualTick = 500 * time.Millisecond

var putsPerTerm, watchInterval func() int

func init() {
	leftOut := []string{"google.golang.org/protobuf/internal/impl.MessageState.atomicMessageInfo"}
	for _, library := range []string{"go.etcd.io/etcd/client/v3.", "go.etcd.io/etcd/clientv3.",
		"github.com/coreos/etcd/clientv3."} {
		leftOut = append(leftOut, library+"Client.cfg", library+"cluster.remote", library+"auth.remote",
			library+"authClient.remote", library+"maintenance.remote", library+"maintenance.dial")
	}
	datastore.Offer(datastore.Client{
		Name:        "Etcd",
		NewBackend:  func() datastore.Backend { return &server{Granted: map[string]int{}} },
		Tick:        usualTick,
		CallLetters: map[string]string{"KeepAlive": "k"},
		Prepare:     prepare,
		ErrorTexts:  []string{"code = Unavailable", string(LeaderChanged), string(TimedOut)},
		ServerErrors: "the only errors of etcd itself are `leader changed` for a read, and " +
			"`request timed out` for a write, which may still have taken effect",
		Assumes: []string{
			"etcd ends each lease on time, and those of one tick in the order of their ids",
			"a failed call to etcd stands for one whose retries have failed too; the client's " +
				"options for dialling, its interceptors and its password change nothing",
			"while a keep-alive waits for its reply, no other for that lease reaches etcd",
			"etcd's client gives up a lease a full second after its deadline, which is the latest, " +
				"and is not preempted while it hands on the reply to a keep-alive",
		},
		Hides: []string{"grant", "end", "sort", "order", "limit", "count", "more", "replies",
			"else", "brief"},
		LeaveOut: leftOut,
	})
}

func prepare(chosen datastore.Options) {
	if options = chosen; time.Second%options.Tick != 0 {
		sched.Refuse(fmt.Sprintf("the Tick is %v, but etcd's leases count in seconds; accepted: a "+
			"Tick that divides a second, and with keep-alives one that divides %v", options.Tick,
			usualTick))
	}
	putsPerTerm = sim.Setting("puts_per_term", 2,
		"etcd takes one lease and so many revisions with a put for each term of max_term", 1, 100)
	watchInterval = sim.Setting("watch_interval", 0,
		"a watch asks etcd for events after at most so many ticks; 0: after any time", 0, 1000)
}

type server struct {
	History history        `json:"history,omitempty"`
	Leases  leases         `json:"leases,omitempty"`
	Granted map[string]int `json:"granted"` // Granted counts the leases that each node has got.
	Fence   fence          `json:"fence"`
	// Revoked counts the leases that were revoked in this tick, and would have expired at its end.
	// Their remaining time alone would not tell a property which of the two has happened.
	Revoked int `json:"revoked,omitempty"`
}

func (s *server) State() any { return s }

func (s *server) Serve(node string, body []byte) (_ any, renews bool) {
	var call Call
	if err := json.Unmarshal(body, &call); err != nil {
		panic(err)
	}
	reply := Reply{Type: "Yes"}
	switch call.Type {
	case "Watch": // A new watch only needs the revision.
	case "Poll":
		if reply = s.History.poll(call); reply.Events != nil {
			reply.Grant = s.Fence.reachedGrant(node)
		}
		return reply, false
	case "Grant":
		reply = s.grant(node, call.Lease, call.TTL)
	case "KeepAlive":
		reply, renews = s.keepAlive(call.Lease)
	case "Revoke":
		if one := s.Leases.find(call.Lease); one != nil && one.TicksLeft == 1 {
			s.Revoked++
		}
		reply = s.revoke(call.Lease)
	case "TimeToLive":
		reply = s.timeToLive(call)
	case "Leases":
		reply.Leases = s.Leases.ids()
	default:
		reply = s.transact(node, call)
	}
	if reply.Error == "" && !call.Brief {
		reply.Revision = s.History.revision()
	}
	return reply, renews
}

func (s *server) transact(node string, call Call) Reply {
	if fault := call.validate(operationsMax); fault != "" {
		return fault.reply()
	} else if writesTwice([]Call{call}) {
		return WrittenTwice.reply()
	}
	t := transaction{s.History, s.History, s.Leases}
	reply := t.run(call)
	if reply.Error == "" {
		s.Fence.note(node, call.Grant, t.now[len(t.before):])
		s.History, reply.Grant = t.now, s.Fence.reachedGrant(node)
	}
	return reply
}

// term grows with each counter that would otherwise grow for ever. So max_term bounds them all, and
// a report says when it does. Revisions and ids cannot be reused, because code calculates with
// revisions and puts ids into keys.
func (s *server) term() int {
	granted, puts, last := 0, 0, int64(0)
	for _, count := range s.Granted {
		granted += count
	}
	for _, one := range s.History {
		if one.Exists() && one.Modified > last {
			puts, last = puts+1, one.Modified
		}
	}
	return greatest(granted, len(s.Fence.Grants), (puts+putsPerTerm()-1)/putsPerTerm())
}

// View has the same members in all states, because each new member makes a search start over.
func (s *server) View() sim.Object {
	view := sim.Object{"term": s.term(), "revision": s.History.revision(), "revoked": s.Revoked}
	if options.HasFencing() {
		view["write_term"] = s.Fence.WriteTerm
	}
	keys := map[Text]Text{}
	for _, one := range s.History.in(everything) {
		keys[one.Key] = one.Value
	}
	view["keys"] = keys
	for index := 0; index < node.Count; index++ {
		name := node.Name(index)
		view[name+"_ttl"] = s.Leases.ticksLeftFor(name)
	}
	return view
}
