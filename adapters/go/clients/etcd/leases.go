// This file simulates leases. A keep-alive creates no revision, so a session of any length has
// finitely many states.

package etcd

import (
	"sort"
	"time"

	"scrutineer/datastore"
	"scrutineer/lists"
)

// These limits are in seconds. With its default election timeout, etcd grants no shorter ttl.
const ttlMin, ttlMax = 2, 9_000_000_000

type lease struct {
	Node      string `json:"node"` // This node has asked for the lease.
	ID        int64  `json:"id"`
	TTL       int64  `json:"ttl"`
	TicksLeft int64  `json:"ticks_left"`
}

// leases is sorted by id.
type leases []*lease

func (all leases) find(id int64) *lease {
	for _, one := range all {
		if one.ID == id {
			return one
		}
	}
	return nil
}

// ticksLeftFor returns the remaining time of the node's longest lease.
func (all leases) ticksLeftFor(node string) (most int64) {
	for _, one := range all {
		if one.Node == node && one.TicksLeft > most {
			most = one.TicksLeft
		}
	}
	return most
}

func ticksPerSecond() int64 { return int64(time.Second / datastore.Tick()) }

// grant numbers the leases of each node separately: the second lease of n1 is 0x10002. A shared
// counter would multiply the states of each node.
func (s *server) grant(node string, id, ttl int64) Reply {
	if ttl > ttlMax {
		return TTLTooLong.reply()
	} else if s.Leases.find(id) != nil {
		return LeaseExists.reply()
	} else if ttl < ttlMin {
		ttl = ttlMin
	}
	if s.Granted[node]++; id == 0 {
		id = int64(node[1]-'0')<<16 + int64(s.Granted[node])
	}
	for s.Leases.find(id) != nil { // A client has chosen this id itself.
		id += 1 << 20
	}
	s.Leases = append(s.Leases, &lease{node, id, ttl, ttl * ticksPerSecond()})
	sort.Slice(s.Leases, func(i, j int) bool { return s.Leases[i].ID < s.Leases[j].ID })
	return Reply{Type: "Yes", Lease: id, TTL: ttl}
}

func (s *server) keepAlive(id int64) (reply Reply, renews bool) {
	one := s.Leases.find(id)
	if one == nil {
		return Reply{Type: "No"}, false
	}
	before := one.TicksLeft
	one.TicksLeft = one.TTL * ticksPerSecond()
	return Reply{Type: "Yes", TTL: one.TTL}, one.TicksLeft > before && s.keysOf(id) != nil
}

func (s *server) keysOf(id int64) (all []Entry) {
	for _, one := range s.History.in(everything) {
		if one.Lease == id {
			all = append(all, Entry{Key: one.Key})
		}
	}
	return all
}

func (s *server) revoke(id int64) Reply {
	one := s.Leases.find(id)
	if one == nil {
		return NoSuchLease.reply()
	}
	s.Leases = lists.Without(s.Leases, one)
	for _, gone := range deletions(s.keysOf(id), s.History.revision()+1) {
		s.History = append(s.History, gone)
		s.Fence.end(gone.Key)
	}
	return Reply{Type: "Yes"}
}

// timeToLive reports a full lease of 5 s as 4 s, because etcd rounds down, and a little time has
// always passed.
func (s *server) timeToLive(call Call) Reply {
	one := s.Leases.find(call.Lease)
	if one == nil {
		return Reply{Type: "Absent", Left: -1}
	}
	reply := Reply{Type: "Found", TTL: one.TTL, Left: (one.TicksLeft - 1) / ticksPerSecond()}
	if call.WithKeys {
		reply.Entries = s.keysOf(one.ID)
	}
	return reply
}

func (all leases) ids() (ids []int64) {
	for _, one := range all {
		ids = append(ids, one.ID)
	}
	return ids
}

// Tick ends a lease as soon as its time is over. etcd may take half a second more, but no client
// can count on that.
func (s *server) Tick() {
	s.Revoked = 0
	for _, one := range append(leases(nil), s.Leases...) {
		if one.TicksLeft--; one.TicksLeft == 0 {
			s.revoke(one.ID)
		}
	}
}
