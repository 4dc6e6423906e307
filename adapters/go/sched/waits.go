// This file says in words what each goroutine waits for. The report on a cluster that does not
// recover shows that.

package sched

import (
	"fmt"
	"sort"
	"strings"
	"time"

	"scrutineer/lists"
	"scrutineer/program"
	"scrutineer/state"
	"scrutineer/trail"
)

// These kinds of waits are sorted by how likely they are to explain a stuck node.
const (
	forLock = iota
	forCall
	forGoroutines
	forTimer
	forChannel
	inLibrary // This is added to the kind, so that all the service's own waits come first.
)

// await is like Park, but describes the wait point. Waits omits one that has no description.
func await(on *state.WaitPoint, what string) {
	g := me
	g.awaits = what
	Park(on)
	g.awaits = ""
}

// AwaitInput waits until the named input wakes the goroutine, or the channel is closed.
func AwaitInput(name string, done <-chan struct{}) {
	me.WakeAt(done)
	await(&inputs, "the input "+name)
}

// inputs is the wait point of all goroutines in AwaitInput.
var inputs state.WaitPoint

// Waits returns texts like "node.go:31 waits for its timer (50ms)" for the goroutines that stand in
// the user's code.
func Waits() []string {
	const textsMax = 6
	all, kinds := []string{}, map[string]int{}
	for _, g := range live.all {
		if kind, what := g.wait(); what != "" && g.place() != "" && !g.usersSite().IsInPool() {
			text := g.place() + " " + what
			if g.usersSite().IsInLibrary() {
				if g.Name != program.Library.Loop {
					continue
				}
				text, kind = g.name()+" at "+text, kind+inLibrary
			} else if g.usersSite().IsInDependency() {
				kind += inLibrary
			} else if g.site().IsInLibrary() {
				text += ", inside " + program.Library.Name
			}
			all, kinds[text] = lists.WithLast(all, text), kind
		}
	}
	sort.Slice(all, func(i, j int) bool {
		return kinds[all[i]] < kinds[all[j]] || kinds[all[i]] == kinds[all[j]] && all[i] < all[j]
	})
	if len(all) > textsMax {
		return all[:textsMax]
	}
	return all
}

// WaitNotes returns the waits at the user's own lines, in the form and order of a trace.
func WaitNotes() (all []trail.SourceEvent) {
	var byKind [inLibrary][]trail.SourceEvent
	for _, g := range live.all {
		kind, what := g.wait()
		if line, isKnown := g.ownLine(); what != "" && isKnown {
			byKind[kind] = append(byKind[kind],
				trail.SourceEvent{Text: what, Line: line, Changes: []string{"(waits)"}})
		}
	}
	for _, notes := range byKind {
		all = append(all, notes...)
	}
	return all
}

// ownLine returns the goroutine's innermost line in the user's own files.
func (g *Goroutine) ownLine() (_ program.Line, isKnown bool) {
	site := g.usersSite()
	if !site.IsInSource() || site.IsInAdapter() || site.IsInPool() || site.IsInDependency() {
		return program.Line{}, false
	}
	return site.Line()
}

// usersSite returns the goroutine's innermost site in the user's code. It falls back to a site in
// the adapter, and then to the goroutine's origin.
func (g *Goroutine) usersSite() *program.Site {
	for k := g.thread.depth - 1; k >= 0; k-- {
		if site := g.thread.frames[k].Site; site.IsInSource() && !site.IsInAdapter() &&
			!site.IsInPool() {
			return g.outsideLibrary(site)
		}
	}
	return g.site()
}

// place returns the line of usersSite, or "" for a goroutine of the runtime.
func (g *Goroutine) place() string {
	if site := g.usersSite(); site.IsInSource() {
		return site.Where
	}
	return ""
}

func (g *Goroutine) wait() (kind int, what string) {
	switch {
	case g.lock != nil:
		return forLock, "waits for " + g.lock.describe(g)
	case g.Calls != nil:
		return forCall, "waits for the reply to " + g.Calls.Method + " from " + g.Calls.Peer
	case g.IsPreempted():
		return forGoroutines, "is preempted"
	case g.awaits != "":
		return forGoroutines, "waits for " + g.awaits
	case g.isResting:
		return forGoroutines, "polls in a loop"
	case g.sleep != nil:
		return forTimer, "waits for " + describeTimer(g.sleep)
	case g.isDrawing():
		return forTimer, "draws its jitter"
	}
	return describeCases(g.cases)
}

func (m *RWMutex) describe(waiter *Goroutine) string {
	for _, g := range m.owners {
		if g == waiter {
			return "a lock that it holds itself"
		} else if g != nil && g.isDone {
			return "a lock that " + g.name() + " has not unlocked before its end"
		} else if g != nil && g.place() != "" {
			return "the lock that " + g.place() + " holds"
		}
	}
	return "a lock"
}

func describeTimer(t *Timer) string {
	if !t.IsActive() {
		return "a timer that does not run"
	}
	length := t.Length().Round(time.Millisecond)
	if length == 0 {
		length = t.Length()
	}
	return fmt.Sprintf("its timer (%v)", length)
}

// describeCases returns no text for an empty select, or for one that only waits for contexts.
func describeCases(cases []*Case) (kind int, what string) {
	var parts []string
	kind, isIdle := forChannel, true
	for _, one := range cases {
		c, part := one.channel, "a value from a channel"
		switch {
		case c == nil:
			continue
		case c.timer != nil:
			if part = describeTimer(c.timer); kind > forTimer {
				kind = forTimer
			}
		case one.isSend:
			part, kind = "a receiver on a channel", forGoroutines
		case c.owner != nil:
			part = "the end of a context"
		}
		parts, isIdle = lists.WithLast(parts, part), isIdle && c.owner != nil
	}
	if isIdle {
		return kind, ""
	}
	return kind, "waits for " + strings.Join(parts, " or ")
}
