// This file has the operations that only read: ranges, comparisons and events.

package etcd

import "sort"

// A history lists all changes in order. It drops none, because a watch may begin at any revision.
type history []Entry

func (h history) revision() int64 {
	if len(h) == 0 {
		return 1
	}
	return h[len(h)-1].Modified
}

func (h history) upTo(revision int64) history {
	return h[:sort.Search(len(h), func(i int) bool { return h[i].Modified > revision })]
}

func (h history) latest(key Text) Entry {
	for i := len(h) - 1; i >= 0; i-- {
		if h[i].Key == key {
			return h[i]
		}
	}
	return Entry{}
}

var everything = Span{End: noEnd}

// in returns the existing keys of a span, sorted by name.
func (h history) in(span Span) (all []Entry) {
	for i, one := range h {
		if one.Exists() && span.has(one.Key) && h[i+1:].latest(one.Key).Key == "" {
			all = append(all, one)
		}
	}
	sort.Slice(all, func(i, j int) bool { return all[i].Key < all[j].Key })
	return all
}

func (h history) get(call Call) Reply {
	reply := Reply{Type: "Absent", Revision: h.revision()}
	if call.Revision > 0 {
		h = h.upTo(call.Revision)
	}
	all := h.in(call.Span)
	if reply.Count = int64(len(all)); call.CountOnly {
		reply.Type = "Yes"
		return reply
	}
	if all = call.sorted(call.filtered(all)); call.Limit > 0 && int64(len(all)) > call.Limit {
		all, reply.More = all[:call.Limit], true
	}
	for _, one := range all {
		if call.KeysOnly {
			one.Value = ""
		}
		reply.Type, reply.Entries = "Found", append(reply.Entries, one)
	}
	return reply
}

func (c Call) filtered(all []Entry) (kept []Entry) {
	hasFilter := c.MinCreated|c.MaxCreated|c.MinModified|c.MaxModified != 0
	// Without an order, etcd reads only one key beyond the limit, even if it then sorts them.
	if !hasFilter && c.Order == "" && c.Limit > 0 && int64(len(all)) > c.Limit {
		return all[:c.Limit+1]
	}
	fits := func(n, least, most int64) bool { return n >= least && (n <= most || most == 0) }
	for _, one := range all {
		if fits(one.Created, c.MinCreated, c.MaxCreated) &&
			fits(one.Modified, c.MinModified, c.MaxModified) {
			kept = append(kept, one)
		}
	}
	return kept
}

func (c Call) sorted(all []Entry) []Entry {
	sort.SliceStable(all, func(i, j int) bool {
		if c.Order == "DESCEND" {
			i, j = j, i
		}
		return all[i].isBelow(all[j], c.SortBy)
	})
	return all
}

func (e Entry) isBelow(other Entry, target string) bool {
	switch target {
	case "VALUE":
		return e.Value < other.Value
	case "VERSION":
		return e.Version < other.Version
	case "CREATE":
		return e.Created < other.Created
	case "MOD":
		return e.Modified < other.Modified
	case "LEASE":
		return e.Lease < other.Lease
	}
	return e.Key < other.Key
}

func (c Comparison) holdsFor(e Entry) bool {
	n := c.Number
	given := Entry{Value: c.Value, Created: n, Modified: n, Version: n, Lease: n}
	switch {
	case e.isBelow(given, c.Target):
		return c.Is == "LESS" || c.Is == "NOT_EQUAL"
	case given.isBelow(e, c.Target):
		return c.Is == "GREATER" || c.Is == "NOT_EQUAL"
	}
	return c.Is == "EQUAL"
}

// meets reports whether all conditions hold. The numbers of an absent key are 0, and every
// comparison with its value fails.
func (h history) meets(conditions []Comparison) bool {
	for _, c := range conditions {
		all := h.in(c.Span)
		if len(all) == 0 && (c.Target == "VALUE" || !c.holdsFor(Entry{})) {
			return false
		}
		for _, one := range all {
			if !c.holdsFor(one) {
				return false
			}
		}
	}
	return true
}

// poll returns the events for a watch. The reply omits the store's revision, so that changes of
// other keys do not multiply the states of a node.
func (h history) poll(call Call) Reply {
	var events []Event
	for _, one := range h[len(h.upTo(call.Revision-1)):] {
		if !call.has(one.Key) || one.Exists() && call.NoPuts || !one.Exists() && call.NoDeletions {
			continue
		}
		event := Event{Entry: one}
		old := h.upTo(one.Modified - 1).latest(one.Key)
		if call.WithOld && old.Exists() && one.Created != one.Modified {
			event.Old = &old
		}
		events = append(events, event)
	}
	if events == nil {
		return Reply{Type: "No"}
	}
	return Reply{Type: "Events", Events: events}
}
