// Small elections. Each is right, unless `errs` switches on its ordinary mistake.

package main

import (
	"context"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	v3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

type node struct {
	*v3.Client
	name        string
	errs, leads bool
}

func (n *node) inSession(work func(*concurrency.Session), options ...concurrency.SessionOption) {
	session, err := concurrency.NewSession(n.Client, append(options, concurrency.WithTTL(2))...)
	if err == nil {
		work(session)
		session.Orphan()
	}
}

func (n *node) leadBriefly() {
	n.leads = true
	time.Sleep(500 * time.Millisecond)
	n.leads = false
}

// It resigns before it stops to lead.
func (n *node) resign() {
	n.inSession(func(s *concurrency.Session) {
		if e := concurrency.NewElection(s, "lock"); e.Campaign(ctx, n.name) == nil {
			n.leadBriefly()
			n.leads = n.errs
			_ = e.Resign(ctx)
			n.leads = false
		}
	})
}

// It expects only one kind of error.
func (n *node) tryLock() {
	n.inSession(func(s *concurrency.Session) {
		err := concurrency.NewMutex(s, "lock").TryLock(ctx)
		if err == nil || n.errs && err != concurrency.ErrLocked {
			n.leadBriefly()
		}
	})
}

// It takes a change of etcd's leader for a sign that the lock is free.
func (n *node) leaderChanged() {
	_, err := n.Get(ctx, "lock")
	if n.errs && err == rpctypes.ErrLeaderChanged || n.take().Succeeded {
		n.leadBriefly()
		_, _ = n.Delete(ctx, "lock")
	}
}

// It misses that its session ends as soon as etcd has no leader.
func (n *node) requireLeader() {
	n.inSession(func(s *concurrency.Session) {
		if n.leads = n.take(v3.WithLease(s.Lease())).Succeeded; !n.errs {
			<-s.Done()
			n.leads = false
		}
		select {}
	}, concurrency.WithContext(v3.WithRequireLeader(ctx)))
}

// After an error, the response has no header.
func (n *node) take(options ...v3.OpOption) *v3.TxnResponse {
	r, err := n.Txn(ctx).If(v3.Compare(v3.CreateRevision("lock"), "=", 0)).
		Then(v3.OpPut("lock", n.name, options...)).Commit()
	if err != nil {
		return &v3.TxnResponse{}
	}
	return r
}

func (n *node) seesDeletion(ctx context.Context, from int64) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	return len((<-n.Watch(ctx, "lock", v3.WithRev(from), v3.WithFilterPut())).Events) > 0
}

// The second of two nodes takes the end of its watch for the deletion.
func (n *node) follow(watching context.Context) {
	if r := n.take(); r.Succeeded {
		n.leadBriefly()
		_, _ = n.Delete(ctx, "lock")
	} else if r.Header != nil {
		n.leads = n.seesDeletion(watching, r.Header.Revision+1) || n.errs
	}
}

// The last to come leads, and gives the other time to see that. The mistake is to read only
// the first event of a response.
func (n *node) takeOver() {
	from := must(n.Put(ctx, "lock", n.name)).Header.Revision
	timer := time.AfterFunc(1500*time.Millisecond, func() { n.leads = true })
	for r := range n.Watch(ctx, "lock", v3.WithRev(from)) {
		event := r.Events[len(r.Events)-1]
		if n.errs {
			event = r.Events[0]
		}
		if string(event.Kv.Value) != n.name {
			timer.Stop()
			n.leads = false
		}
	}
}

// stand campaigns for ever, unless it gives up, forgets the lease, or watches from too late.
func (n *node) stand(mistake string) {
	if !n.errs {
		mistake = ""
	}
	for goesOn := true; goesOn; goesOn = mistake != "gives_up" {
		n.inSession(func(s *concurrency.Session) {
			lease := v3.WithLease(s.Lease())
			if mistake == "no_lease" {
				lease = v3.WithLease(v3.NoLease)
			}
			r := n.take(lease)
			for ; r.Header != nil && !r.Succeeded; r = n.take(lease) {
				if mistake == "gap" {
					n.seesDeletion(ctx, 0)
				} else {
					n.seesDeletion(ctx, r.Header.Revision+1)
				}
			}
			if n.leads = r.Succeeded; n.leads {
				<-s.Done()
				n.leads = false
			}
		})
	}
}

// cutOff shows the role leader if the client gives up a lease that etcd still has. That happens
// when only the replies to its keep-alives are lost.
func (n *node) cutOff() {
	n.inSession(func(s *concurrency.Session) {
		<-s.Done()
		r, err := n.TimeToLive(ctx, s.Lease())
		n.leads = err == nil && r.TTL >= 0
	})
}

func forever(call func()) func() {
	return func() {
		for {
			call()
		}
	}
}

func (n *node) cases() map[string]func() {
	return map[string]func(){
		"resign":           n.resign,
		"leader_changed":   n.leaderChanged,
		"try_lock":         n.tryLock,
		"require_leader":   n.requireLeader,
		"follow":           func() { n.follow(ctx) },
		"follow_by_leader": func() { n.follow(v3.WithRequireLeader(ctx)) },
		"take_over":        n.takeOver,
		"gives_up":         func() { n.stand("gives_up") },
		"no_lease":         func() { n.stand("no_lease") },
		"gap":              func() { n.stand("gap") },
		"cut_off":          n.cutOff,
		"lead":             func() { lead(n.Client, func(leads bool) { n.leads = leads }) },
		"puts":             forever(func() { _, _ = n.Put(ctx, "a", "") }),
		"grants":           forever(func() { _, _ = n.Grant(ctx, 2) }),
		"stale":            func() { _, _ = n.Get(ctx, "a", v3.WithSerializable()) },

		"members":  func() { _, _ = n.MemberList(ctx) },
		"status":   func() { _, _ = n.Status(ctx, n.Endpoints()[0]) },
		"users":    func() { _, _ = n.UserList(ctx) },
		"compact":  func() { _, _ = n.Compact(ctx, 1) },
		"progress": func() { _ = n.RequestProgress(ctx) },
		"stamp":    func() { _, _ = n.Put(ctx, "a", time.Now().Format(time.RFC3339)) },
	}
}
