package sched

import (
	"fmt"
	"strings"

	"scrutineer/lists"
	"scrutineer/program"
	"scrutineer/state"
	"scrutineer/trail"
)

// RWMutex is the lock behind the stand-ins of package sync.
type RWMutex struct {
	point     state.WaitPoint
	isWritten bool
	owners    []*Goroutine // Each hold has an owner, which is nil if the hold was handed over.
}

// blockers returns who keeps a goroutine from the lock. As in Go, a waiting writer blocks readers.
func (m *RWMutex) blockers(reads bool) []*Goroutine {
	if !reads || m.isWritten || len(m.owners) == 0 {
		return m.owners
	}
	var writers []*Goroutine
	for _, g := range live.all {
		if g.lock == m && !g.reads {
			writers = append(writers, g)
		}
	}
	return writers
}

// Take implements Lock and RLock.
func (m *RWMutex) Take(reads bool) {
	g := me
	if g == outside {
		noteLockOfView(m)
		return
	} else if live.isEnding || g.isHidden() {
		return
	}
	isUntouched := g.isFresh && !g.hasTouched
	beforeLockOrSend("lock")
	for g.ticket = live.nextTicket(); live.policy.isPromised(m, reads) || !m.Try(reads); {
		g.lock, g.reads, g.isUntouched = m, reads, isUntouched
		Park(&m.point)
		g.lock = nil
		operation{g: g, what: "lock"}.begin()
	}
	g.hasJustLocked = !program.Build.TriesLocks
}

// Try implements TryLock and TryRLock.
func (m *RWMutex) Try(reads bool) bool {
	g := me
	if g == outside || g.isHidden() {
		return true
	}
	Poll()
	Touch()
	if len(m.blockers(reads)) > 0 {
		return false
	}
	if g.observe(); live.watcher != nil && len(g.locks) == 0 {
		live.watcher.TakeFirstLock()
	}
	m.isWritten, m.owners = !reads, append(m.owners, g)
	g.locks = append(g.locks, m)
	return true
}

// Release implements Unlock and RUnlock. As in Go, any goroutine may call it.
func (m *RWMutex) Release(reads bool) {
	if me == outside || live.isEnding || me.isHidden() {
		return
	}
	if len(m.owners) == 0 || m.isWritten == reads {
		Abort("fatal error: sync: unlock of unlocked mutex")
	}
	me.observe()
	me.hasJustLocked = false
	live.seen.guarding = lists.Without(live.seen.guarding, m)
	owner := m.owners[0]
	if lists.Has(m.owners, me) {
		owner = me
	}
	m.isWritten, m.owners = false, lists.Without(m.owners, owner)
	if owner != nil {
		owner.locks = lists.Without(owner.locks, m)
	}
	if live.watcher != nil && len(me.locks) == 0 {
		live.watcher.FreeLastLock()
	}
	live.policy.wakeWaiters(m)
}

// handOverLocks is for a goroutine whose child will release its locks. If the parent then waits for
// one of them, that is not a deadlock.
func (g *Goroutine) handOverLocks() {
	for _, m := range g.locks {
		m.owners = append(lists.Without(m.owners, g), nil)
	}
	g.locks = nil
}

// WaitsForFirstLock reports whether the goroutine waits for a lock, and has done nothing that it
// could not just as well do later.
func (g *Goroutine) WaitsForFirstLock() bool { return g.lock != nil && g.isUntouched }

// deadlock describes a cycle of goroutines that wait for each other's locks, or returns "".
func deadlock() string {
	for _, g := range live.all {
		cycle := g.cycleThrough(nil)
		if cycle == nil {
			continue
		}
		if line, isKnown := g.usersSite().Line(); isKnown {
			trail.AddEvent(trail.SourceEvent{Text: "waits for a lock for ever", Line: line, Quiet: true})
		}
		var parts []string
		for _, one := range cycle {
			parts = append(parts, fmt.Sprintf("%s waits at %s", one.name(), one.Where()))
		}
		if len(cycle) == 1 {
			return "deadlock: " + parts[0] + " for a lock that it holds itself"
		}
		return "deadlock: " + strings.Join(parts, ", and ") + ", each for a lock of the next"
	}
	return ""
}

// cycleThrough extends a path of waiters until it is back at its first goroutine, or returns nil.
func (g *Goroutine) cycleThrough(path []*Goroutine) []*Goroutine {
	if g == nil || g.lock == nil {
		return nil
	}
	for i, one := range path {
		if one == g && i == 0 {
			return path
		} else if one == g {
			return nil
		}
	}
	for _, next := range g.lock.blockers(g.reads) {
		if cycle := next.cycleThrough(append(path, g)); cycle != nil {
			return cycle
		}
	}
	return nil
}
