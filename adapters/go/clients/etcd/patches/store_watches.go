//go:build scrutineer

// This patch simulates watches by polling, since the store only answers calls. The input `watch`
// may come at any time, and fetches the new events. They keep their order, and none is lost.

package clientv3

import (
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"scrutineer/clients/etcd"
	"scrutineer/sched"
	"scrutineer/sim"
)

type storeWatcher struct {
	link  *storeLink
	users storeUsers
}

func NewWatcher(c *Client) Watcher { return &storeWatcher{link: c.link()} }

func (w *storeWatcher) Close() error {
	w.users.close()
	return nil
}

func (w *storeWatcher) RequestProgress(context.Context) error {
	etcd.Refuse("RequestProgress")
	return nil
}

type storeWatch struct {
	owner  *storeWatcher
	ctx    context.Context
	cancel *context.CancelFunc `state:"-"`
	linked *context.CancelFunc `state:"-"`
	out    chan WatchResponse

	span                         etcd.Span
	next                         int64 // Delivery continues at this revision.
	withOld, noPuts, noDeletions bool
}

// Watch returns when etcd has confirmed the watch, as the real one does.
func (w *storeWatcher) Watch(ctx context.Context, key string, options ...OpOption) WatchChan {
	op := opWatch(key, options...)
	if op.progressNotify {
		sched.Remark("a watch gets no notice of progress, which etcd sends every ten minutes")
	}
	one := &storeWatch{owner: w, out: make(chan WatchResponse, 1), span: spanOf(op.key, op.end),
		next: op.rev, withOld: op.prevKV, noPuts: op.filterPut, noDeletions: op.filterDelete}
	if op.rev < 0 || one.span.IsEmpty() {
		sched.Refuse("this watch has a negative revision or an empty range, which versions of etcd " +
			"reject in different ways; accepted: a revision from 0 on, and an end after the key")
	}
	tellsCreation := op.createdNotify
	ctx, one.linked = w.link.users.join(ctx)
	one.ctx, one.cancel = w.users.join(ctx)
	revision, ok := one.connect(one.next == 0 || tellsCreation)
	if !ok {
		one.end()
		return one.out
	}
	if one.next == 0 {
		one.next = revision + 1
	}
	if tellsCreation {
		one.send(WatchResponse{Created: true}, revision)
	}
	go one.run()
	return one.out
}

func (w *storeWatch) end() {
	w.owner.users.leave(w.cancel)
	w.owner.link.users.leave(w.linked)
	close(w.out)
}

func (w *storeWatch) connect(needsRevision bool) (revision int64, ok bool) {
	for {
		reply, err := etcd.Ask(w.ctx, etcd.Call{Type: "Watch", Span: w.span, Brief: !needsRevision})
		if err == nil || !w.triesAgain() {
			return reply.Revision, err == nil
		}
	}
}

// triesAgain follows the real client, which always reconnects unless the context requires a leader.
func (w *storeWatch) triesAgain() bool {
	if w.ctx.Err() != nil {
		return false
	} else if !requiresLeader(w.ctx) || !hasLostLeader() {
		return true
	}
	w.send(WatchResponse{Canceled: true, closeErr: rpctypes.ErrGRPCNoLeader}, 0)
	return false
}

func (w *storeWatch) run() {
	for w.awaitPoll(); w.poll(); {
		w.awaitPoll()
	}
	w.end()
}

func (w *storeWatch) awaitPoll() {
	ctx := w.ctx
	if interval := etcd.WatchInterval(); interval > 0 {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, interval)
		defer cancel()
	}
	sim.WaitFor(ctx, "watch")
}

// poll fetches and delivers new events, and reports whether the watch continues.
func (w *storeWatch) poll() bool {
	reply, err := etcd.Ask(w.ctx, etcd.Call{Type: "Poll", Span: w.span, Revision: w.next,
		WithOld: w.withOld, NoPuts: w.noPuts, NoDeletions: w.noDeletions})
	if err != nil {
		return w.triesAgain() && w.resumes()
	}
	w.deliver(reply.Events)
	return true
}

// resumes reconnects a watch. It fails if etcd has meanwhile compacted the events that it needs.
func (w *storeWatch) resumes() bool {
	revision, ok := w.connect(true)
	if !ok {
		return false
	} else if w.next > revision+1 || sim.Pick("watch_resumes", "watch_too_old") == "watch_resumes" {
		return true
	}
	if revision <= w.next { // Restarting there neither skips nor repeats an event.
		revision++
	}
	w.send(WatchResponse{Canceled: true, CompactRevision: revision}, 0)
	return false
}

// deliver sends one revision, or all of them at once, as etcd does if a watch has fallen behind.
func (w *storeWatch) deliver(events []etcd.Event) {
	if len(events) == 0 {
		return
	}
	first, last := events[0].Modified, events[len(events)-1].Modified
	if first < last && sim.Pick("watch_all", "watch_one") == "watch_one" {
		last = first
	}
	var response WatchResponse
	for i := 0; i < len(events) && events[i].Modified <= last; i++ {
		event := &Event{Kv: keyValueOf(events[i].Entry)}
		if !events[i].Exists() {
			event.Type = mvccpb.DELETE
		}
		if old := events[i].Old; old != nil {
			event.PrevKv = keyValueOf(*old)
		}
		response.Events = append(response.Events, event)
	}
	w.next = last + 1
	w.send(response, last)
}

func (w *storeWatch) send(response WatchResponse, revision int64) {
	if header, isPointer := interface{}(&response.Header).(**pb.ResponseHeader); isPointer {
		*header = &pb.ResponseHeader{} // The header is a pointer since etcd 3.7.
	}
	response.Header.Revision = revision
	select {
	case w.out <- response:
	case <-w.ctx.Done():
	}
}
