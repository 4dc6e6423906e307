// Package etcd has the calls that a patched clientv3 sends in a search. Scrutineer itself plays the
// server.
//
// The package imports none of etcd's modules, so it works with all their versions.
package etcd

import (
	"encoding/hex"
	"encoding/json"

	"scrutineer/jsonbuf"
)

// Text is a key or a value. It may have any bytes, and stays readable in a trace if it is UTF-8.
type Text string

// MarshalJSON uses the same form as a node's state, so that Scrutineer finds random tokens in it.
func (t Text) MarshalJSON() ([]byte, error) { return jsonbuf.String(nil, string(t)), nil }

// UnmarshalJSON reads a string or an object like {"hex":"ff"}.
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

// A Span is a single key or, if it has an End, the half-open range from Key to End.
type Span struct {
	Key Text `json:"key,omitempty"`
	End Text `json:"end,omitempty"`
}

// IsEmpty reports whether the span can contain no key at all.
func (s Span) IsEmpty() bool { return s.End != "" && s.End != "\x00" && s.End <= s.Key }

// A Call is a request, or an operation of a transaction.
type Call struct {
	// Type is Get, Put, Delete, Txn, Grant, KeepAlive, Revoke, TimeToLive, Leases, Watch or Poll.
	Type string `json:"type"`
	Span
	Value    Text  `json:"value,omitempty"`
	Lease    int64 `json:"lease,omitempty"`
	TTL      int64 `json:"ttl,omitempty"`
	Revision int64 `json:"rev,omitempty"`   // A Get reads at this revision, and a Poll begins at it.
	Grant    int64 `json:"grant,omitempty"` // For fencing, a write belongs to this grant.

	If   []Comparison `json:"if,omitempty"`
	Then []Call       `json:"then,omitempty"`
	Else []Call       `json:"else,omitempty"`

	// SortBy takes the values of Comparison.Target, or "" to sort by key.
	SortBy      string `json:"sort,omitempty"`
	Order       string `json:"order,omitempty"` // The order is ASCEND, DESCEND or "".
	Limit       int64  `json:"limit,omitempty"`
	MinCreated  int64  `json:"min_created,omitempty"`
	MaxCreated  int64  `json:"max_created,omitempty"`
	MinModified int64  `json:"min_modified,omitempty"`
	MaxModified int64  `json:"max_modified,omitempty"`

	Brief       bool `json:"brief,omitempty"` // The reply omits its revision.
	KeysOnly    bool `json:"keys_only,omitempty"`
	CountOnly   bool `json:"count_only,omitempty"`
	WithOld     bool `json:"with_old,omitempty"`
	WithKeys    bool `json:"with_keys,omitempty"`
	KeepsValue  bool `json:"keeps_value,omitempty"`
	KeepsLease  bool `json:"keeps_lease,omitempty"`
	NoPuts      bool `json:"no_puts,omitempty"`
	NoDeletions bool `json:"no_deletions,omitempty"`
}

func (c Call) writes() bool {
	for _, branch := range [][]Call{c.Then, c.Else} {
		for _, part := range branch {
			if part.writes() {
				return true
			}
		}
	}
	return c.Type == "Put" || c.Type == "Delete"
}

// A Comparison is a condition of a transaction.
type Comparison struct {
	Span
	Target string `json:"of"` // The target is VALUE, VERSION, CREATE, MOD or LEASE.
	Is     string `json:"is"` // The operator is EQUAL, NOT_EQUAL, LESS or GREATER.
	Number int64  `json:"number,omitempty"`
	Value  Text   `json:"value,omitempty"`
}

// An Entry is the state of a key after one revision. A deletion has only Key and Modified.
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
	Type string `json:"type"` // The type is Yes, No, Found, Absent, Events or Error.
	// Inside a transaction, To has the type of the answered call.
	To       string  `json:"to,omitempty"`
	Error    string  `json:"error,omitempty"` // The text lacks the prefix "etcdserver: ".
	Code     uint32  `json:"code,omitempty"`  // The error has this code of gRPC.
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
	Grant    int64   `json:"grant,omitempty"` // The node may now write under this grant.
}
