package etcd

import (
	"testing"

	"scrutineer/datastore"
)

func TestGrantsTakeTurns(t *testing.T) {
	options = datastore.Options{Lease: "/job", Protected: "/job/data"}
	defer func() { options = datastore.Options{} }()
	put := func(key Text) Call { return Call{Type: "Put", Span: Span{Key: key}} }
	remove := func(key Text) Call { return Call{Type: "Delete", Span: Span{Key: key}} }
	under := func(grant int64, all ...Call) Call { return Call{Type: "Txn", Grant: grant, Then: all} }
	s := &server{}
	for _, step := range []struct {
		what, node       string
		call             Call
		heard, writeTerm int64
	}{
		{"a similar key is no grant", "n1", put("/jobs"), 0, 0},
		{"the first key has its turn", "n1", put("/job/a"), 1, 0},
		{"a new value is no new grant", "n1", put("/job/a"), 1, 0},
		{"the second key waits", "n2", put("/job/b"), 0, 0},
		{"also after its end", "n2", remove("/job/b"), 0, 0},
		{"a write counts for its grant", "n1", under(1, put("/job/data"), remove("/job/a")), 1, 1},
		{"an ended key gets its turn", "n2", under(0), 2, 1},
		{"one call takes and writes", "n2", under(2, put("/job/data"), put("/job")), 3, 3},
		{"a write over another's key is a grant", "n1", put("/job"), 4, 3},
		{"a late deletion is a write", "n1", under(1, remove("/job/data")), 4, 1},
	} {
		heard := s.transact(step.node, step.call).Grant
		if heard != step.heard || s.Fence.WriteTerm != step.writeTerm {
			t.Fatalf("%s: the node hears %d, and write_term is %d", step.what, heard, s.Fence.WriteTerm)
		}
	}
}
