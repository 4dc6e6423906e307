// Seeded calls. They run on a real etcd and on ours, and must write the same lines.

package main

import (
	"context"
	"fmt"
	"sort"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	v3 "go.etcd.io/etcd/client/v3"
)

var (
	ctx   = context.Background()
	lines []string
)

func say(parts ...interface{}) { lines = append(lines, fmt.Sprintln(parts...)) }

type caller struct {
	*v3.Client
	seed     uint32 // math/rand is simulated
	revision int64
	leases   []v3.LeaseID
	watches  []watch
}

type watch struct {
	key       string
	responses v3.WatchChan
	cancel    func()
}

func (c *caller) below(n int) int {
	c.seed = c.seed*1664525 + 1013904223
	return int(c.seed>>12) % n
}

func (c *caller) oneOf(all ...string) string { return all[c.below(len(all))] }

func (c *caller) value() string { return c.oneOf("", "x", "y", "<ü\">", "\xfe\x00") }
func (c *caller) name() string  { return c.oneOf("a", "a/1", "a/2", "a/3", "b", "b\xff") }

func (c *caller) key() string {
	if c.below(60) == 0 {
		return ""
	}
	return c.name()
}

// recent may be one revision ahead.
func (c *caller) recent() int64 {
	if revision := c.revision + 1 - int64(c.below(8)); revision > 0 {
		return revision
	}
	return 0
}

func (c *caller) lease() v3.LeaseID { return c.leases[len(c.leases)-1-c.below(2)] }

// The ids themselves differ from server to server.
func (c *caller) numberOf(id int64) int {
	for i, one := range c.leases {
		if int64(one) == id {
			return i + 1
		}
	}
	return int(id)
}

// some takes each option with a chance of one in n.
func (c *caller) some(n int, all ...v3.OpOption) (taken []v3.OpOption) {
	for _, one := range all {
		if c.below(n) == 0 {
			taken = append(taken, one)
		}
	}
	return taken
}

func (c *caller) span() []v3.OpOption {
	return [][]v3.OpOption{nil, {v3.WithPrefix()}, {v3.WithFromKey()}, {v3.WithRange(c.name())},
		nil}[c.below(5)]
}

func (c *caller) get() v3.Op {
	options := append(c.span(), c.some(2, v3.WithLimit(int64(c.below(3))),
		v3.WithSort(v3.SortTarget(c.below(5)), v3.SortOrder(c.below(3))))...)
	return v3.OpGet(c.key(), append(options, c.some(9, v3.WithRev(c.recent()), v3.WithKeysOnly(),
		v3.WithCountOnly(), v3.WithMinCreateRev(c.recent()), v3.WithMaxCreateRev(c.recent()),
		v3.WithMinModRev(c.recent()), v3.WithMaxModRev(c.recent()))...)...)
}

func (c *caller) comparison() v3.Cmp {
	key, is := c.key(), c.oneOf("=", "!=", "<", ">")
	one := []v3.Cmp{
		v3.Compare(v3.Value(key), is, c.value()),
		v3.Compare(v3.Version(key), is, c.below(3)),
		v3.Compare(v3.CreateRevision(key), is, c.recent()*int64(c.below(2))),
		v3.Compare(v3.ModRevision(key), is, c.recent()),
		v3.Compare(v3.LeaseValue(key), c.oneOf("=", "!="), c.lease()),
	}[c.below(5)]
	if c.below(4) == 0 {
		return one.WithPrefix()
	}
	return one
}

func (c *caller) operation(depth int) v3.Op {
	switch kind := c.below(9 + 2*depth); {
	case kind < 4:
		return c.get()
	case kind < 8:
		return v3.OpPut(c.key(), c.value(), append(c.some(3, v3.WithLease(c.lease()), v3.WithPrevKV()),
			c.some(12, v3.WithIgnoreValue(), v3.WithIgnoreLease())...)...)
	case kind == 8:
		return v3.OpDelete(c.key(), append(c.span(), c.some(2, v3.WithPrevKV())...)...)
	}
	var branches [2][]v3.Op
	for k := c.below(6); k > 0; k-- {
		branches[k%2] = append(branches[k%2], c.operation(depth-1))
	}
	return v3.OpTxn([]v3.Cmp{c.comparison(), c.comparison()}[:c.below(3)], branches[1], branches[0])
}

func (c *caller) text(all ...*mvccpb.KeyValue) (text string) {
	for _, one := range all {
		if one != nil {
			text += fmt.Sprintf("[%q=%q %d %d v%d l%d]", one.Key, one.Value, one.CreateRevision,
				one.ModRevision, one.Version, c.numberOf(one.Lease))
		}
	}
	return text
}

// One of the responses is there. It returns the revision.
func (c *caller) show(get *pb.RangeResponse, put *pb.PutResponse, gone *pb.DeleteRangeResponse,
	txn *pb.TxnResponse) int64 {
	switch {
	case get != nil:
		say("get", get.Header.Revision, get.Count, get.More, c.text(get.Kvs...))
		return get.Header.Revision
	case put != nil:
		say("put", put.Header.Revision, c.text(put.PrevKv))
		return put.Header.Revision
	case gone != nil:
		say("delete", gone.Header.Revision, gone.Deleted, c.text(gone.PrevKvs...))
		return gone.Header.Revision
	}
	say("txn", txn.Header.Revision, txn.Succeeded, len(txn.Responses))
	for _, r := range txn.Responses {
		c.show(r.GetResponseRange(), r.GetResponsePut(), r.GetResponseDeleteRange(), r.GetResponseTxn())
	}
	return txn.Header.Revision
}

func (c *caller) do(op v3.Op) {
	r, err := c.Do(ctx, op)
	if err != nil {
		say(fmt.Sprintf("%T", err), err)
		return
	}
	c.revision = c.show((*pb.RangeResponse)(r.Get()), (*pb.PutResponse)(r.Put()),
		(*pb.DeleteRangeResponse)(r.Del()), (*pb.TxnResponse)(r.Txn()))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func (c *caller) grant() {
	r := must(c.Grant(ctx, int64(3000+c.below(9))))
	c.leases = append(c.leases, r.ID)
	say("grant", r.Revision, r.TTL)
}

func (c *caller) useLease() {
	var sorted []string
	switch c.below(6) {
	case 0:
		r, err := c.Revoke(ctx, c.lease())
		say("revoke", (*pb.LeaseRevokeResponse)(r).GetHeader().GetRevision(), err)
	case 1:
		r, err := c.KeepAliveOnce(ctx, c.lease())
		say("keep-alive", r.Revision, c.numberOf(int64(r.ID)), r.TTL, err)
	case 2:
		r := must(c.TimeToLive(ctx, c.lease(), v3.WithAttachedKeys()))
		for _, key := range r.Keys {
			sorted = append(sorted, fmt.Sprintf("%q", key))
		}
		sort.Strings(sorted)
		say("ttl", r.Revision, r.GrantedTTL, r.TTL == -1, r.TTL < r.GrantedTTL, sorted)
	case 3:
		for _, one := range must(c.Leases(ctx)).Leases {
			sorted = append(sorted, fmt.Sprint(c.numberOf(int64(one.ID))))
		}
		sort.Strings(sorted)
		say("leases", sorted)
	default:
		c.grant()
	}
}

func (c *caller) openWatch() {
	options := append(c.some(2, v3.WithPrevKV(), v3.WithRev(c.recent()), v3.WithCreatedNotify()),
		[]v3.OpOption{v3.WithPrefix(), v3.WithFromKey(), v3.WithFragment()}[c.below(3)],
		[]v3.OpOption{v3.WithFilterPut(), v3.WithFilterDelete(), v3.WithFragment()}[c.below(3)])
	watching, cancel := context.WithCancel(ctx)
	key := c.name()
	c.watches = append(c.watches, watch{key, c.Watch(watching, key, options...), cancel})
}

// closeWatch reads up to a last put or deletion. How the events are grouped is left to chance.
func (c *caller) closeWatch() {
	w := c.watches[0]
	c.watches = c.watches[1:]
	defer w.cancel()
	last := must(c.Put(ctx, w.key, "last")).Header.Revision
	c.do(v3.OpDelete(w.key))
	for r := range w.responses {
		if r.Created {
			say("watch", r.Header.Revision)
		}
		for _, e := range r.Events {
			if e.IsCreate() { // after a deletion in the same revision, etcd 3.4 has one and 3.7 has none
				e.PrevKv = nil
			}
			say("event", e.Type, e.IsCreate(), r.Header.Revision >= e.Kv.ModRevision,
				c.text(e.Kv, e.PrevKv))
			if e.Kv.ModRevision >= last {
				return
			}
		}
	}
	say("the watch has ended")
}

func (c *caller) callByChance() {
	c.grant()
	c.grant()
	for k := 0; k < 600; k++ {
		switch kind := c.below(20); {
		case kind > 3:
			c.do(c.operation(2))
		case kind > 0:
			c.useLease()
		case len(c.watches) < 3:
			c.openWatch()
		default:
			c.closeWatch()
		}
	}
}
