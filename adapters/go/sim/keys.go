// The Backend of sim.UseStore.

package sim

import (
	"encoding/json"
	"sort"
	"time"

	"scrutineer/sched"
)

type storeCall struct {
	Type  string `json:"type"`
	Key   string `json:"key"`
	Old   string `json:"old,omitempty"`
	Value string `json:"value,omitempty"`
	TTL   string `json:"ttl,omitempty"`
	Token int64  `json:"token,omitempty"`
	Grant int64  `json:"grant,omitempty"` // under which a protected key is written
}

type storeReply struct {
	Type  string `json:"type"` // Yes, No, Found or Absent
	Value string `json:"value,omitempty"`
	Grant int64  `json:"grant,omitempty"` // if the caller holds the lease
}

type storedValue struct {
	Value     string `json:"value"`
	TicksLeft int64  `json:"ticks_left,omitempty"` // 0 if it never expires
}

type keyStore struct {
	Keys  map[string]storedValue `json:"keys"`
	Token int64                  `json:"token,omitempty"` // the highest that SetFenced has accepted

	// Only with fencing.
	Holder    string `json:"holder,omitempty"`     // the node that has written the lease
	Term      int64  `json:"term,omitempty"`       // how often the lease has been granted
	WriteTerm int64  `json:"write_term,omitempty"` // the grant of the last protected write
}

func newKeyStore() Backend { return &keyStore{Keys: map[string]storedValue{}} }

func (s *keyStore) State() any { return s }

func (s *keyStore) Serve(src string, body []byte) (reply any, renews bool) {
	var call storeCall
	if err := json.Unmarshal(body, &call); err != nil {
		panic(err)
	}
	before, term := s.Keys[call.Key], s.Term
	reply = s.serve(src, call)
	return reply, s.Term == term && s.hasRenewed(call, before)
}

// hasRenewed says whether the call has given a lease more time. Without fencing, any key with a ttl
// may be the lease. A blind write of another value takes it over.
func (s *keyStore) hasRenewed(call storeCall, before storedValue) bool {
	after := s.Keys[call.Key]
	if before.TicksLeft == 0 || after.TicksLeft <= before.TicksLeft {
		return false
	} else if storeOptions.HasFencing() {
		return storeOptions.isLease(call.Key)
	}
	return after.Value == before.Value || call.Type == "CompareAndSet"
}

// A key is gone at the very tick at which its ttl ends. One tick more would hide a client that
// trusts its lease for too long.
func (s *keyStore) Tick() {
	for key, stored := range s.Keys {
		if stored.TicksLeft == 1 {
			s.remove(key)
		} else if stored.TicksLeft > 1 {
			s.Keys[key] = storedValue{stored.Value, stored.TicksLeft - 1}
		}
	}
}

func (s *keyStore) remove(key string) {
	if delete(s.Keys, key); storeOptions.isLease(key) {
		s.Holder = ""
	}
}

func (s *keyStore) serve(src string, call storeCall) storeReply {
	stored, isThere := s.Keys[call.Key]
	reply := storeReply{Type: "Yes"}
	switch {
	case call.Type == "Get" && !isThere:
		return storeReply{Type: "Absent"}
	case call.Type == "Get":
		reply = storeReply{Type: "Found", Value: stored.Value}
	case !s.accepts(call):
		return storeReply{Type: "No"}
	default:
		s.write(src, call)
	}
	if storeOptions.isLease(call.Key) && s.Holder == src {
		reply.Grant = s.Term
	}
	return reply
}

func (s *keyStore) accepts(write storeCall) bool {
	stored, isThere := s.Keys[write.Key]
	switch write.Type {
	case "Set", "Delete":
		return true
	case "Expire":
		return isThere
	case "SetFenced":
		return write.Token >= s.Token
	}
	return stored.Value == write.Old
}

func (s *keyStore) write(src string, call storeCall) {
	if call.Type == "SetFenced" {
		s.Token = call.Token
	}
	if storeOptions.Protects(call.Key) {
		s.WriteTerm = call.Grant
	}
	if call.Type == "Expire" {
		call.Value = s.Keys[call.Key].Value
	} else if storeOptions.isLease(call.Key) && call.Value != "" && s.Holder != src {
		s.Holder, s.Term = src, s.Term+1
	}
	ttl, _ := time.ParseDuration(call.TTL) // 0 if there is none
	if s.Keys[call.Key] = (storedValue{call.Value, int64(ttl / sched.Tick)}); call.Value == "" {
		s.remove(call.Key)
	}
}

func (s *keyStore) View() Object {
	view := Object{}
	if storeOptions.HasFencing() {
		view["term"], view["write_term"] = s.Term, s.WriteTerm
	}
	keys := make([]string, 0, len(s.Keys))
	for key := range s.Keys {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	for _, key := range keys {
		ShowKey(view, key, s.Keys[key].Value, s.Keys[key].TicksLeft)
	}
	return view
}
