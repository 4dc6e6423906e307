// Locks, and cycles of goroutines that wait for each other's locks.

package sched

import (
	"fmt"
	"strings"

	"scrutineer/choice"
)

// RWMutex is the lock behind the stand-ins of sync.
type RWMutex struct {
	mark      Mark
	isWritten bool
	owners    []*Goroutine // one for each hold; nil where a hold was handed over
}

// A writer that waits keeps new readers out, as in Go.
func (m *RWMutex) blockers(reads bool) []*Goroutine {
	if !reads || m.isWritten || len(m.owners) == 0 {
		return m.owners
	}
	var writers []*Goroutine
	for _, g := range Live.all {
		if g.lock == m && !g.reads {
			writers = append(writers, g)
		}
	}
	return writers
}

// Take is Lock or RLock.
func (m *RWMutex) Take(reads bool) {
	g := me
	if g == outside && (Live.way.Choice.Group > choice.First || Live.Choices.Stalls) {
		Live.seen.taken = append(Live.seen.taken, m)
	}
	if g == outside || Live.isEnding {
		return
	}
	isUntouched := g.IsFresh && !g.hasTouched
	mayBeDelayed("lock")
	for g.ticket = Live.nextTicket(); m.isPromised(g, reads) || !m.Try(reads); {
		g.lock, g.reads, g.isUntouched = m, reads, isUntouched
		Park(&m.mark)
		g.lock = nil
		g.mayStall(nextOperation{what: "lock"})
	}
	g.hasJustLocked = !Build.TriesLocks
}

// In real time, a lock goes to the goroutine that has waited longest. Go does so after 1 ms.
func (m *RWMutex) isPromised(g *Goroutine, reads bool) bool {
	if !IsTimeReal() {
		return false
	}
	next := first(func(other *Goroutine) bool { return other.lock == m && !(reads && other.reads) })
	return next != nil && next.ticket < g.ticket
}

// Try is TryLock or TryRLock.
func (m *RWMutex) Try(reads bool) bool {
	g := me
	if g == outside {
		return true
	}
	Poll()
	Touch()
	if len(m.blockers(reads)) > 0 {
		return false
	}
	g.observe()
	m.isWritten, m.owners = !reads, append(m.owners, g)
	g.locks = append(g.locks, m)
	return true
}

// Give is Unlock or RUnlock. As in Go, any goroutine may call it.
func (m *RWMutex) Give(reads bool) {
	if me == outside || Live.isEnding {
		return
	}
	if len(m.owners) == 0 || m.isWritten == reads {
		abort("fatal error: sync: unlock of unlocked mutex")
	}
	me.observe()
	me.hasJustLocked = false
	Live.seen.guarding = Without(Live.seen.guarding, m)
	owner := m.owners[0]
	for _, g := range m.owners {
		if g == me {
			owner = g
		}
	}
	m.isWritten, m.owners = false, Without(m.owners, owner)
	if owner != nil {
		owner.locks = Without(owner.locks, m)
	}
	if IsTimeReal() { // thousands may wait, and only the first writer would get the lock
		if next := first(func(g *Goroutine) bool { return g.lock == m }); next != nil && !next.reads {
			next.Wake("")
			return
		}
	}
	WakeAll(&m.mark)
}

// A parent that waits for a lock which its child will give back is in no deadlock.
func (g *Goroutine) handOverLocks() {
	for _, m := range g.locks {
		m.owners = append(Without(m.owners, g), nil)
	}
	g.locks = nil
}

// WaitsForFirstLock says whether the goroutine waits for a lock, and has done nothing else that it
// could not as well do later.
func (g *Goroutine) WaitsForFirstLock() bool { return g.lock != nil && g.isUntouched }

// deadlock describes a cycle; it is empty if there is none.
func deadlock() string {
	for _, g := range Live.all {
		cycle := g.wayBack(nil)
		if cycle == nil {
			continue
		}
		noteDeedAt(g.place(), "waits for a lock for ever")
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

// wayBack extends the path until it is back at its first goroutine.
func (g *Goroutine) wayBack(path []*Goroutine) []*Goroutine {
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
		if cycle := next.wayBack(append(path, g)); cycle != nil {
			return cycle
		}
	}
	return nil
}
