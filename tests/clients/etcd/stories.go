// What chance would not reach. These too run on a real etcd and on ours.

package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	v3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/client/v3/namespace"
)

func connect(endpoint string) *v3.Client {
	return must(v3.New(v3.Config{Endpoints: []string{endpoint}, DialTimeout: time.Minute}))
}

// Takes the endpoint of a real etcd, and a seed or one of the words failover and lead.
func main() {
	client := connect(os.Args[1])
	if os.Args[2] == "failover" {
		meetFailover(client)
		return
	} else if os.Args[2] == "lead" {
		lead(client, func(leads bool) { fmt.Println(leads) })
		return
	}
	compare(client, must(strconv.Atoi(os.Args[2])), true)
	fmt.Print(strings.Join(lines, ""))
}

// lead campaigns once, and leads until its session ends.
func lead(client *v3.Client, show func(leads bool)) {
	session := must(concurrency.NewSession(client, concurrency.WithTTL(9)))
	show(false)
	show(concurrency.NewElection(session, "e").Campaign(ctx, "") == nil)
	<-session.Done()
	show(false)
}

// The seed 0 stands for the stories.
func compare(client *v3.Client, seed int, compacts bool) {
	c := &caller{Client: client, seed: uint32(seed)}
	if seed > 0 {
		c.callByChance()
		return
	}
	c.elect()
	c.lock()
	c.fallBehind(compacts)
	c.goToLimits()
	c.shutDown()
}

func (c *caller) session(ttl int) *concurrency.Session {
	return must(concurrency.NewSession(c.Client, concurrency.WithTTL(ttl)))
}

// queue returns when `wait` has put its key below the prefix.
func (c *caller) queue(prefix string, wait func() error) <-chan error {
	watching, cancel := context.WithCancel(ctx)
	defer cancel()
	puts, result := c.Watch(watching, prefix, v3.WithPrefix()), make(chan error)
	go func() { result <- wait() }()
	<-puts
	return result
}

func (c *caller) elect() {
	short, long := c.session(7), c.session(3000)
	first, second := concurrency.NewElection(short, "e"), concurrency.NewElection(long, "e")
	_, err := first.Leader(ctx)
	say(err, first.Proclaim(ctx, "early"))
	leaders := second.Observe(ctx)
	observe := func() {
		leader := (<-leaders).Kvs[0]
		say("observed", string(leader.Value), leader.CreateRevision, leader.Version)
	}
	say("campaign", first.Campaign(ctx, "one"), first.Rev())
	observe()
	say("proclaim", first.Proclaim(ctx, "one again"))
	observe()
	won := c.queue("e/", func() error { return second.Campaign(ctx, "two") })
	time.Sleep(8 * time.Second)
	say("kept alive", string(must(second.Leader(ctx)).Kvs[0].Value))
	short.Orphan()
	say("after the expiry", <-won, second.Rev(), first.Proclaim(ctx, "late"))
	observe()

	lost := c.session(7)
	won = c.queue("e/", func() error { return concurrency.NewElection(lost, "e").Campaign(ctx, "") })
	must(c.Revoke(ctx, lost.Lease()))
	<-lost.Done()
	say("resign", second.Resign(ctx), "wins without a session", <-won, lost.Close(), long.Close())
}

func (c *caller) lock() {
	lost := c.session(3000)
	first, second := concurrency.NewMutex(c.session(3000), "m"), concurrency.NewMutex(lost, "m")
	say("lock", first.Lock(ctx), second.TryLock(ctx))
	for _, one := range []*concurrency.Mutex{first, second} {
		c.do(v3.OpTxn([]v3.Cmp{one.IsOwner()}, nil, nil))
	}
	locked := c.queue("m/", func() error { return second.Lock(ctx) })
	say("unlock", lost.Close(), first.Unlock(ctx), <-locked)
	must(concurrency.NewSTM(c.Client, func(s concurrency.STM) error {
		s.Put("n/sum", s.Get("n/sum")+"1")
		return nil
	}))
	say("namespace", c.text(must(namespace.NewKV(c.KV, "n/").Get(ctx, "sum")).Kvs...))
}

// A search has no compaction, so the test lets the first poll of this key fail there.
func (c *caller) fallBehind(compacts bool) {
	c.do(v3.OpPut("old", "1"))
	c.do(v3.OpPut("old", "2"))
	if compacts {
		must(c.Compact(ctx, c.revision))
	}
	for r := range c.Watch(ctx, "old", v3.WithRev(c.revision-1)) {
		say("behind", r.Canceled, r.CompactRevision, r.Header.Revision, len(r.Events), r.Err())
	}
}

func (c *caller) goToLimits() {
	_, err := c.Grant(ctx, v3.MaxLeaseTTL+1)
	say("ttls", err, must(c.Grant(ctx, 1)).TTL, must(c.Grant(ctx, -1)).TTL)
	for k := 0; k < 2; k++ {
		r, err := v3.RetryLeaseClient(c.Client).LeaseGrant(ctx,
			&pb.LeaseGrantRequest{ID: -1<<62 - 1, TTL: 3000})
		say("own id", r.GetID(), err)
	}
	var many []v3.Cmp
	for len(many) < 129 {
		many = append(many, v3.Compare(v3.Version("a"), "=", 0))
	}
	c.do(v3.OpTxn(many[1:], nil, nil))
	c.do(v3.OpTxn(many, nil, nil))
	nested := func(all ...v3.Op) v3.Op { return v3.OpTxn(nil, all, nil) }
	c.do(nested(nested(v3.OpPut("a", "")), nested(v3.OpDelete("a"))))
	c.do(nested(nested(v3.OpDelete("a")), nested(v3.OpPut("a", ""))))
}

func (c *caller) shutDown() {
	over, cancel := context.WithCancel(ctx)
	cancel()
	_, err := c.Get(over, "a")
	_, isOpen := <-c.Watch(over, "a")
	say("cancelled", err == context.Canceled, isOpen)
	session, responses := c.session(3000), c.Watch(ctx, "a")
	say("close", c.Close(), c.Close())
	<-session.Done()
	for range responses {
	}
	_, err = c.Put(ctx, "a", "")
	say("closed", err)
}
