// This file has the Backend of sim.UseStore.

package datastore

import (
	"encoding/json"
	"time"

	"scrutineer/jsonbuf"
	"scrutineer/lists"
)

// A KeyCall is a call of that store. Its Type is the name of a method of sim.Store.
type KeyCall struct {
	Type  string `json:"type"`
	Key   string `json:"key"`
	Old   string `json:"old,omitempty"`
	Value string `json:"value,omitempty"`
	TTL   string `json:"ttl,omitempty"`
	Token int64  `json:"token,omitempty"`
	Grant int64  `json:"grant,omitempty"` // A protected key is written under this grant.
}

// A KeyReply answers a KeyCall.
type KeyReply struct {
	Type  string `json:"type"` // The type is Yes, No, Found or Absent.
	Value string `json:"value,omitempty"`
	Grant int64  `json:"grant,omitempty"` // Grant is set if the caller holds the lease.
}

type storedValue struct {
	Value     string `json:"value"`
	TicksLeft int64  `json:"ticks_left,omitempty"` // A key that never expires has 0.
}

type keyStore struct {
	Keys  map[string]storedValue `json:"keys"`
	Token int64                  `json:"token,omitempty"` // No SetFenced has had a higher token.

	// These fields are used only with fencing.
	Holder    string `json:"holder,omitempty"`     // This node has written the lease.
	Term      int64  `json:"term,omitempty"`       // Term counts the grants of the lease.
	WriteTerm int64  `json:"write_term,omitempty"` // The last protected write had this grant.
}

func newKeyStore() Backend { return &keyStore{Keys: map[string]storedValue{}} }

func (s *keyStore) State() any { return s }

func (s *keyStore) Serve(src string, body []byte) (reply any, renews bool) {
	var call KeyCall
	if err := json.Unmarshal(body, &call); err != nil {
		panic(err)
	}
	before, term := s.Keys[call.Key], s.Term
	reply = s.serve(src, call)
	return reply, s.Term == term && s.hasRenewed(call, before)
}

// hasRenewed reports whether the call has given a lease more time. Without fencing, any key with a
// ttl may be the lease. An unconditional write of another value counts as a takeover.
func (s *keyStore) hasRenewed(call KeyCall, before storedValue) bool {
	after := s.Keys[call.Key]
	if before.TicksLeft == 0 || after.TicksLeft <= before.TicksLeft {
		return false
	} else if options.HasFencing() {
		return options.isLease(call.Key)
	}
	return after.Value == before.Value || call.Type == "CompareAndSet"
}

// Tick removes a key at the very tick at which its ttl ends. One more tick would hide a client that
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
	if delete(s.Keys, key); options.isLease(key) {
		s.Holder = ""
	}
}

func (s *keyStore) serve(src string, call KeyCall) KeyReply {
	stored, isThere := s.Keys[call.Key]
	reply := KeyReply{Type: "Yes"}
	switch {
	case call.Type == "Get" && !isThere:
		return KeyReply{Type: "Absent"}
	case call.Type == "Get":
		reply = KeyReply{Type: "Found", Value: stored.Value}
	case !s.accepts(call):
		return KeyReply{Type: "No"}
	default:
		s.write(src, call)
	}
	if options.isLease(call.Key) && s.Holder == src {
		reply.Grant = s.Term
	}
	return reply
}

func (s *keyStore) accepts(write KeyCall) bool {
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

func (s *keyStore) write(src string, call KeyCall) {
	if call.Type == "SetFenced" {
		s.Token = call.Token
	}
	if options.Protects(call.Key) {
		s.WriteTerm = call.Grant
	}
	if call.Type == "Expire" {
		call.Value = s.Keys[call.Key].Value
	} else if options.isLease(call.Key) && call.Value != "" && s.Holder != src {
		s.Holder, s.Term = src, s.Term+1
	}
	ttl, _ := time.ParseDuration(call.TTL) // A call without a TTL gets 0.
	if s.Keys[call.Key] = (storedValue{call.Value, int64(ttl / options.Tick)}); call.Value == "" {
		s.remove(call.Key)
	}
}

func (s *keyStore) View() jsonbuf.Object {
	members := jsonbuf.Object{}
	if options.HasFencing() {
		members["term"], members["write_term"] = s.Term, s.WriteTerm
	}
	for _, key := range lists.SortedKeys(s.Keys) {
		ShowKey(members, key, s.Keys[key].Value, s.Keys[key].TicksLeft)
	}
	return members
}
