// Package view implements sim.RaftView. The patch in patches/core reads the library's fields, and
// this package turns them into the members of a view.
package view

import (
	"fmt"
	"hash/crc32"
	"sort"
	"strings"

	"scrutineer/clock"
	"scrutineer/jsonbuf"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/nodeview"
	"scrutineer/program"
	"scrutineer/settings"
	"scrutineer/state"
)

// A Node holds what the view needs of a raft.Raft.
type Node struct {
	Role         string
	Term, Commit uint64
	Vote         string  // The node has voted for this address in its present term.
	Snapshot     uint64  // The latest snapshot ends at this index.
	Log          []Entry // These entries follow the snapshot.
	Servers      []Server
}

// An Entry is a raft.Log.
type Entry struct {
	Term uint64
	Type uint8
	Data []byte
}

// A Server is a member of a raft.Configuration.
type Server struct {
	ID, Address string
	IsVoter     bool
}

var (
	readNode      func() *Node
	decodeServers func([]byte) []Server
)

// HasHeartbeatRace lets a heartbeat depose a leader behind the back of its main loop, as the
// library does. That can diverge logs (its issue 695). No service can mend that, and the finding
// would come before all of the service's own, so it needs a setting.
var HasHeartbeatRace bool

func init() {
	settings.DeclareSwitch("heartbeat_race", "a heartbeat changes a node's term or role outside its "+
		"main loop, which can diverge logs (hashicorp/raft issue 695)", &HasHeartbeatRace)
	program.Library.ReliesOn = reliesOn
	nodeview.OfRaft = object
	program.Library.Name, program.Library.Path = "raft", "github.com/hashicorp/raft"
	program.Library.Loop = "raft's main loop"
	network.Hidden = []string{"RPCHeader", "Leader", "Candidate"} // These only name the sender.
	settings.OfferUntestedVersions()
	for _, field := range strings.Fields(`saturationMetric.slept saturationMetric.lost
		saturationMetric.lastReport saturationMetric.sleepBegan saturationMetric.workBegan
		logFuture.dispatch`) { // Only metrics read these.
		state.LeaveOut(program.Library.Path + "." + field)
	}
	program.Assume("raft's write after it has cut off its log's end does not fail")
	program.Assume("raft's TCP transport does not pipeline, its log stays below 1,000 entries, and " +
		"in a search its backoff does not grow, and a SnapshotThreshold of 1,000 is never reached")
}

func reliesOn() []string {
	if HasHeartbeatRace {
		return nil
	}
	return []string{"no run meets issue 695 of hashicorp/raft; --set heartbeat_race=true allows it"}
}

// Connect is called at each start. The function `read` returns nil until NewRaft has made the node.
func Connect(read func() *Node, decode func(configuration []byte) []Server) {
	readNode, decodeServers = read, decode
}

// IsNode reports whether a node has this address.
func IsNode(address string) bool { return network.IsNode(address) }

func object() jsonbuf.Object {
	settings.RequireTestedVersions()
	n := readNode()
	if n == nil {
		n = fromDisk()
	}
	type shownEntry struct {
		Term  uint64
		Value string
	}
	log, members := make([]shownEntry, len(n.Log)), []string{}
	for i, entry := range n.Log {
		log[i] = shownEntry{entry.Term, entry.value()}
	}
	for _, s := range n.Servers {
		if s.IsVoter {
			members = append(members, node.Name(network.Number(s.Address)))
		}
	}
	sort.Strings(members)
	if n.Commit < n.Snapshot { // The library begins with a commit index of 0, even after a snapshot.
		n.Commit = n.Snapshot
	}
	return jsonbuf.Object{"role": n.Role, "term": n.Term, "voted_for": n.Vote, "log": log,
		"log_start": n.Snapshot, "commit": n.Commit, "members": members}
}

// These are the values of raft.LogType.
const (
	command       = 0
	noop          = 1
	barrier       = 4
	configuration = 5
)

func (e Entry) value() string {
	switch e.Type {
	case command:
		return shortened(e.Data)
	case noop:
		return "(no-op)"
	case barrier:
		return "(barrier)"
	case configuration:
		return "(" + namesIn(e.Data) + ")"
	}
	return fmt.Sprintf("(type %d) %s", e.Type, shortened(e.Data))
}

// shortened returns short text as it is, and otherwise its beginning with a checksum.
func shortened(data []byte) string {
	const sizeMax, beginningMax = 48, 24
	// A search changes the timestamps in a message, so the leader's copy would differ from the others.
	if sent, err := clock.Current().ForPeer(data); err == nil {
		data = sent
	}
	size := 0
	for size < len(data) && ' ' <= data[size] && data[size] <= '~' {
		size++
	}
	if size == len(data) && size <= sizeMax {
		return string(data)
	} else if size > beginningMax {
		size = beginningMax
	}
	return fmt.Sprintf("%s#%08x", data[:size], crc32.ChecksumIEEE(data))
}

// Each view has the same few configurations, and decoding one is slow.
var decoded = map[string][]Server{}

// namesIn sorts the servers, because nodes may bootstrap with the same list in different orders.
func namesIn(data []byte) string {
	servers, isKnown := decoded[string(data)]
	if !isKnown {
		servers = decodeServers(data)
		decoded[string(data)] = servers
	}
	var names []string
	for _, s := range servers {
		name := s.Address
		if IsNode(s.Address) {
			name = node.Name(network.Number(s.Address))
		}
		if s.ID != name && s.ID != s.Address {
			name += "=" + s.ID
		}
		if !s.IsVoter {
			name += "/non-voter"
		}
		names = append(names, name)
	}
	sort.Strings(names)
	return strings.Join(names, "+")
}
