// This file tells a higher layer when a goroutine may be in the middle of a change.

package sched

import (
	"scrutineer/program"
	"scrutineer/step"
)

// A Watcher follows each turn, which lasts until a goroutine waits or ends, and the locks in it.
type Watcher interface {
	BeginTurn(g *Goroutine)
	TakeFirstLock()
	FreeLastLock()
	EndTurn(g *Goroutine)
}

// Watch sets the watcher until the next restart.
func Watch(w Watcher) { live.watcher = w }

func (g *Goroutine) takeTurn() {
	if beginObserving(); live.watcher != nil {
		live.watcher.BeginTurn(g)
		defer live.watcher.EndTurn(g)
	}
	g.switchTo()
}

// Site returns the place at which the goroutine stands.
func (g *Goroutine) Site() *program.Site { return g.site() }

// MayHoldUp reports whether the next turn may end with its goroutine held up.
func MayHoldUp() bool {
	if step.Current.Choices.Variant.Number > 0 || live.plan != nil || len(live.preempted) > 0 {
		return true
	}
	for _, g := range live.all {
		if g.isParked && len(g.locks) > 0 {
			return true
		}
	}
	return false
}

// WaitsForGoroutine reports whether only the scheduler or another goroutine can let this one go on.
// A goroutine that is back at the site `from` is a loop that waits for its next event.
func (g *Goroutine) WaitsForGoroutine(from *program.Site) bool {
	if g.isDone || g.lock != nil || g.IsPreempted() || g == live.yielder {
		return !g.isDone
	}
	kind, _ := g.wait()
	for _, one := range g.cases {
		if one.channel != nil && one.channel.timer != nil {
			return false
		}
	}
	return kind != forCall && kind != forTimer && g.site() != from
}

// IsHeldUp is for a goroutine that WaitsForGoroutine. It reports whether a lock or a preemption may
// be what it waits for, and not a message.
func (g *Goroutine) IsHeldUp() bool { return g.lock != nil || len(live.preempted) > 0 }
