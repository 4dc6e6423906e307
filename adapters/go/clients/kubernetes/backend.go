// Package kubernetes plays the Leases of an API server for client-go.
//
// A resourceVersion counts up for ever, and a counter modulo n would accept a stale write. So the
// store keeps one bit for each node, as adapters/python/sim/kubernetes.py does: that node's name
// for the current version. A write clears all bits, and a node's next call gets the opposite of the
// bit that it holds. So a lost reply does no harm.
package kubernetes

import (
	"encoding/json"
	"sort"

	"scrutineer/sim"
)

// A record is a Lease without its times.
type record struct {
	Holder      *string           `json:"holder,omitempty"`
	Seconds     *int32            `json:"seconds,omitempty"`
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
}

func (r record) holder() string {
	if r.Holder == nil {
		return ""
	}
	return *r.Holder
}

type call struct {
	Type    string `json:"type"` // Get, Create or Update
	Name    string `json:"name"`
	Bit     bool   `json:"bit"`
	Version string `json:"version,omitempty"` // none, last seen or stale
	record
}

type reply struct {
	Type string `json:"type"` // OK, or the reason of an error
	Bit  bool   `json:"bit,omitempty"`
	record
}

type storedLease struct {
	record
	Bits map[string]bool `json:"bits"`
}

type backend map[string]*storedLease

func (b backend) Tick()      {}
func (b backend) State() any { return b }

func (b backend) Serve(src string, body []byte) (any, bool) {
	var c call
	if err := json.Unmarshal(body, &c); err != nil {
		panic(err)
	}
	old := b[c.Name]
	if reason := old.objection(src, c); reason != "" {
		return reply{Type: reason}, false
	} else if c.Type != "Get" {
		b[c.Name] = &storedLease{c.record, map[string]bool{}}
	}
	now := b[c.Name]
	if _, hasBit := now.Bits[src]; !hasBit {
		now.Bits[src] = !c.Bit
	}
	renews := old != nil && old != now && now.holder() != "" && now.holder() == old.holder()
	return reply{"OK", now.Bits[src], now.record}, renews
}

// objection returns "" if the server accepts the call. An Update may create a Lease.
func (l *storedLease) objection(src string, c call) string {
	switch {
	case c.Type == "Get" && l == nil:
		return "NotFound"
	case c.Type == "Update" && l != nil && c.Version == "none":
		return "Invalid"
	case c.Type == "Update" && l != nil && !l.isCurrent(src, c):
		return "Conflict"
	case c.Seconds != nil && *c.Seconds <= 0:
		return "Invalid"
	case c.Type == "Create" && c.Version != "none":
		return "InternalError"
	case c.Type == "Create" && l != nil:
		return "AlreadyExists"
	}
	return ""
}

func (l *storedLease) isCurrent(src string, c call) bool {
	bit, hasBit := l.Bits[src]
	return c.Version == "last seen" && hasBit && bit == c.Bit
}

func (b backend) View() sim.Object {
	var names []string
	for name, one := range b {
		if one.holder() != "" {
			names = append(names, name)
		}
	}
	if sort.Strings(names); names == nil {
		return sim.Object{"holder": nil}
	}
	return sim.Object{"holder": b[names[0]].holder()}
}
