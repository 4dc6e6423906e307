// Package etcd plays an etcd server: keys with revisions, leases, and a history for watches.
//
// It imports none of etcd's modules, so it fits each of their versions. The patches
// turn the client's requests into the calls of this file.
package etcd

import (
	"encoding/hex"
	"encoding/json"

	"scrutineer/sched"
)

// Text is a key or a value. It may have any bytes, and stays readable in a trace if it is UTF-8.
type Text string

// MarshalJSON writes what a node's state would, so that Scrutineer finds random tokens in it.
func (t Text) MarshalJSON() ([]byte, error) { return sched.AppendText(nil, string(t)), nil }

// UnmarshalJSON reads both forms.
func (t *Text) UnmarshalJSON(text []byte) error {
	if text[0] != '{' {
		return json.Unmarshal(text, (*string)(t))
	}
	var binary struct{ Hex string }
	if err := json.Unmarshal(text, &binary); err != nil {
		return err
	}
	bytes, err := hex.DecodeString(binary.Hex)
	*t = Text(bytes)
	return err
}

// Bytes returns nil for an empty text, as protocol buffers do.
func (t Text) Bytes() []byte {
	if t == "" {
		return nil
	}
	return []byte(t)
}

// A Span is one key, or all from Key up to End and without it.
type Span struct {
	Key Text `json:"key,omitempty"`
	End Text `json:"end,omitempty"`
}

const noEnd = "\x00"

// IsEmpty says whether no key can be in it.
func (s Span) IsEmpty() bool { return !s.has(s.Key) }

func (s Span) has(key Text) bool {
	if s.End == "" {
		return key == s.Key
	}
	return key >= s.Key && (key < s.End || s.End == noEnd)
}

// A Call is a request, or an operation of a transaction.
type Call struct {
	// Get, Put, Delete or Txn; Grant, KeepAlive, Revoke, TimeToLive or Leases; Watch or Poll.
	Type string `json:"type"`
	Span
	Value    Text  `json:"value,omitempty"`
	Lease    int64 `json:"lease,omitempty"`
	TTL      int64 `json:"ttl,omitempty"`
	Revision int64 `json:"rev,omitempty"`   // at which a Get reads, or from which a Poll does
	Grant    int64 `json:"grant,omitempty"` // see fencing.go

	If   []Comparison `json:"if,omitempty"`
	Then []Call       `json:"then,omitempty"`
	Else []Call       `json:"else,omitempty"`

	SortBy      string `json:"sort,omitempty"`  // as Comparison.Target; "" is the key
	Order       string `json:"order,omitempty"` // ASCEND, DESCEND or ""
	Limit       int64  `json:"limit,omitempty"`
	MinCreated  int64  `json:"min_created,omitempty"`
	MaxCreated  int64  `json:"max_created,omitempty"`
	MinModified int64  `json:"min_modified,omitempty"`
	MaxModified int64  `json:"max_modified,omitempty"`

	Brief       bool `json:"brief,omitempty"` // nobody would read the revision in the reply
	KeysOnly    bool `json:"keys_only,omitempty"`
	CountOnly   bool `json:"count_only,omitempty"`
	WithOld     bool `json:"with_old,omitempty"`
	WithKeys    bool `json:"with_keys,omitempty"`
	KeepsValue  bool `json:"keeps_value,omitempty"`
	KeepsLease  bool `json:"keeps_lease,omitempty"`
	NoPuts      bool `json:"no_puts,omitempty"`
	NoDeletions bool `json:"no_deletions,omitempty"`
}

// A Comparison is a condition of a transaction.
type Comparison struct {
	Span
	Target string `json:"of"` // VALUE, VERSION, CREATE, MOD or LEASE
	Is     string `json:"is"` // EQUAL, NOT_EQUAL, LESS or GREATER
	Number int64  `json:"number,omitempty"`
	Value  Text   `json:"value,omitempty"`
}

// An Entry is a key as one revision has left it. A deletion has only Key and Modified.
type Entry struct {
	Key      Text  `json:"key"`
	Value    Text  `json:"value,omitempty"`
	Created  int64 `json:"created,omitempty"`
	Modified int64 `json:"modified,omitempty"`
	Version  int64 `json:"version,omitempty"`
	Lease    int64 `json:"lease,omitempty"`
}

// Exists is false for a deletion, and for the zero value.
func (e Entry) Exists() bool { return e.Version > 0 }

// An Event is what a watch reports.
type Event struct {
	Entry
	Old *Entry `json:"old,omitempty"`
}

// A Reply answers a Call.
type Reply struct {
	Type     string  `json:"type"`         // Yes, No, Found, Absent, Events or Error
	To       string  `json:"to,omitempty"` // inside a transaction: the type of the call
	Error    Fault   `json:"error,omitempty"`
	Revision int64   `json:"rev,omitempty"`
	Entries  []Entry `json:"keys,omitempty"`
	Count    int64   `json:"count,omitempty"`
	More     bool    `json:"more,omitempty"`
	Replies  []Reply `json:"replies,omitempty"`
	Events   []Event `json:"events,omitempty"`
	Leases   []int64 `json:"leases,omitempty"`
	Lease    int64   `json:"lease,omitempty"`
	TTL      int64   `json:"ttl,omitempty"`
	Left     int64   `json:"left,omitempty"`
	Grant    int64   `json:"grant,omitempty"` // see fencing.go
}

// A Fault stands for one of the server's errors.
type Fault string

// The faults.
const (
	EmptyKey       Fault = "empty key"
	NoSuchKey      Fault = "no such key"
	NoSuchLease    Fault = "no such lease"
	NeedlessValue  Fault = "needless value"
	NeedlessLease  Fault = "needless lease"
	WrittenTwice   Fault = "key written twice"
	TooManyOps     Fault = "too many operations"
	FutureRevision Fault = "future revision"
	LeaseExists    Fault = "lease exists"
	TTLTooLong     Fault = "ttl too long"

	// The store never gives these; a node chooses them for a failed call.
	LeaderChanged Fault = "leader changed"
	TimedOut      Fault = "request timed out"
	LeaderFailed  Fault = "request timed out, possibly due to previous leader failure"
)

func (f Fault) reply() Reply { return Reply{Type: "Error", Error: f} }
