// This file runs transactions. A single Get, Put or Delete counts as a transaction too.

package etcd

// operationsMax is etcd's default for --max-txn-ops.
const operationsMax = 128

// validate returns the fault of a malformed call, or "". It checks both branches, as etcd does.
func (c Call) validate(room int) Fault {
	switch {
	case c.Type != "Txn" && c.Key == "":
		return EmptyKey
	case c.KeepsValue && c.Value != "":
		return NeedlessValue
	case c.KeepsLease && c.Lease != 0:
		return NeedlessLease
	}
	if room -= greatest(len(c.If), len(c.Then), len(c.Else)); room < 0 {
		return TooManyOps
	}
	for _, condition := range c.If {
		if condition.Key == "" {
			return EmptyKey
		}
	}
	for _, part := range c.parts() {
		if fault := part.validate(room); fault != "" {
			return fault
		}
	}
	return ""
}

func greatest(numbers ...int) (most int) {
	for _, n := range numbers {
		if n > most {
			most = n
		}
	}
	return most
}

func (c Call) parts() []Call { return append(append([]Call(nil), c.Then...), c.Else...) }

// writes returns the puts and deletions of all branches.
func (c Call) writes() (all []Call) {
	if c.Type == "Put" || c.Type == "Delete" {
		return []Call{c}
	}
	for _, part := range c.parts() {
		all = append(all, part.writes()...)
	}
	return all
}

func writesTwice(branch []Call) bool {
	for i, one := range branch {
		if writesTwice(one.Then) || writesTwice(one.Else) {
			return true
		}
		for j, other := range branch {
			if i != j && clashes(one, other, one.Type == "Txn" && other.Type == "Txn" && i < j) {
				return true
			}
		}
	}
	return false
}

// clashes reports whether `other` writes a key that `one` puts. Real etcd overlooks a deletion of
// an open-ended range, and a deletion in the later of two nested transactions.
func clashes(one, other Call, overlooksDeletions bool) bool {
	for _, put := range one.writes() {
		for _, write := range other.writes() {
			isOverlooked := write.Type == "Delete" && (overlooksDeletions || write.End == noEnd)
			if put.Type == "Put" && write.has(put.Key) && !isOverlooked {
				return true
			}
		}
	}
	return false
}

// A transaction tests all its conditions, nested ones too, on the keys as they were before it.
type transaction struct {
	before, now history
	leases      leases
}

// run may leave changes in `now` although it returns an error.
func (t *transaction) run(call Call) Reply {
	switch call.Type {
	case "Get":
		if call.Revision > t.before.revision() {
			return FutureRevision.reply()
		}
		return t.now.get(call)
	case "Put":
		return t.put(call)
	case "Delete":
		return t.delete(call)
	}
	reply, branch := Reply{Type: "Yes"}, call.Then
	if !t.before.meets(call.If) {
		reply.Type, branch = "No", call.Else
	}
	for _, part := range branch {
		one := t.run(part)
		if one.Error != "" {
			return one
		}
		one.To = part.Type
		reply.Replies = append(reply.Replies, one)
	}
	return reply
}

func (t *transaction) put(call Call) Reply {
	if call.Lease != 0 && t.leases.find(call.Lease) == nil {
		return NoSuchLease.reply()
	}
	old, revision := t.now.latest(call.Key), t.before.revision()+1
	if (call.KeepsValue || call.KeepsLease) && !old.Exists() {
		return NoSuchKey.reply()
	}
	entry := Entry{call.Key, call.Value, old.Created, revision, old.Version + 1, call.Lease}
	if call.KeepsValue {
		entry.Value = old.Value
	}
	if call.KeepsLease {
		entry.Lease = old.Lease
	}
	reply := Reply{Type: "Yes", Revision: revision}
	if !old.Exists() {
		entry.Created = revision
	} else if call.WithOld {
		reply.Entries = []Entry{old}
	}
	t.now = append(t.now, entry)
	return reply
}

func (t *transaction) delete(call Call) Reply {
	all := t.now.in(call.Span)
	t.now = append(t.now, deletions(all, t.before.revision()+1)...)
	reply := Reply{Type: "Yes", Revision: t.now.revision(), Count: int64(len(all))}
	if call.WithOld {
		reply.Entries = all
	}
	return reply
}

func deletions(of []Entry, revision int64) (all []Entry) {
	for _, one := range of {
		all = append(all, Entry{Key: one.Key, Modified: revision})
	}
	return all
}
