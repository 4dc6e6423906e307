//go:build scrutineer

// Ways to hold a lease, right and wrong.

package leases

import (
	"context"
	"time"
)

func (n *node) take(ctx context.Context) bool {
	isTaken, _ := n.store.SetIfAbsent(ctx, "lock", n.name, lease)
	return isTaken
}

func (n *node) renew(ctx context.Context) bool {
	isHeld, _ := n.store.CompareAndSet(ctx, "lock", n.name, n.name, lease)
	return isHeld
}

// A careful holder counts from its request, and asks the clock. Each field changes one thing.
type holder struct {
	trust           time.Duration
	countsFromReply bool
	take, renew     func(*node, context.Context) bool
}

func (h holder) start(n *node) {
	var renewed time.Time
	n.leads = func() bool { return time.Since(renewed) < h.trust }
	go func() {
		for {
			asked, call := time.Now(), h.take
			if n.leads() {
				call = h.renew
			}
			if !call(n, background) {
				renewed = time.Time{}
			} else if renewed = asked; h.countsFromReply {
				renewed = time.Now()
			}
			time.Sleep(pause)
		}
	}()
}

func renewBlindly(n *node, ctx context.Context) bool {
	isThere, _ := n.store.Expire(ctx, "lock", lease)
	return isThere
}

func getThenSet(n *node, ctx context.Context) bool {
	value, err := n.store.Get(ctx, "lock")
	return err == nil && value == "" && n.store.Set(ctx, "lock", n.name, lease) == nil
}

func takeForEver(n *node, ctx context.Context) bool {
	isTaken, _ := n.store.SetIfAbsent(ctx, "lock", n.name, 0)
	return isTaken
}

func never(*node, context.Context) bool { return false }

// The flag changes only when a call ends. A timeout of 0 is none.
func withFlag(n *node, timeout time.Duration) {
	leads := false
	n.leads = func() bool { return leads }
	go func() {
		for {
			ctx, cancel := background, func() {}
			if timeout > 0 {
				ctx, cancel = context.WithTimeout(ctx, timeout)
			}
			leads = leads && n.renew(ctx) || !leads && n.take(ctx)
			cancel()
			time.Sleep(pause)
		}
	}()
}

// It leads for one round, and then gives the lease back.
func resigning(n *node, release func()) {
	ends := map[string]int64{}
	n.leads = func() bool { return time.Now().UnixMilli() < ends["lock"] }
	go func() {
		ticker := time.NewTicker(2 * pause)
		for {
			if asked := time.Now(); n.take(background) {
				ends["lock"] = asked.Add(lease).UnixMilli()
				<-ticker.C
				delete(ends, "lock")
				release()
			}
			<-ticker.C
		}
	}()
}

func init() {
	take, renew := (*node).take, (*node).renew
	clients["careful"] = holder{lease, false, take, renew}.start
	clients["trusts_too_long"] = holder{lease + time.Second, false, take, renew}.start
	clients["counts_from_reply"] = holder{lease, true, take, renew}.start
	clients["renews_blindly"] = holder{lease, false, take, renewBlindly}.start
	clients["gets_then_sets"] = holder{lease, false, getThenSet, renew}.start
	clients["never_expires"] = holder{lease, false, takeForEver, never}.start
	clients["flag"] = func(n *node) { withFlag(n, 0) }
	clients["flag_and_timeout"] = func(n *node) { withFlag(n, time.Second) }
	clients["resigns"] = func(n *node) {
		resigning(n, func() { _, _ = n.store.DeleteIfEqual(background, "lock", n.name) })
	}
	clients["resigns_blindly"] = func(n *node) {
		resigning(n, func() { _ = n.store.Delete(background, "lock") })
	}
}
