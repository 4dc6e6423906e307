// In a simulation, a seed decides the order of goroutines, and a step may preempt one of them at a
// place that Scrutineer has picked.

package sched

import (
	"math/rand"

	"scrutineer/program"
)

// seeded is the policy of a simulation. It is like fair, but runs goroutines in a random order.
type seeded struct{ fair }

// ScheduleRandomly uses that policy until the next restart. Steps need the option SkipsChoices.
func ScheduleRandomly(source *rand.Rand) {
	live.policy, live.skipsVariables = seeded{fair{source}}, true
}

func (s seeded) next() (chosen *Goroutine) {
	count := 0
	for _, g := range live.all {
		if canRun(g) {
			if count++; count == 1 || s.random.Intn(count) == 0 {
				chosen = g
			}
		}
	}
	return chosen
}

func (seeded) hidesPrinting() bool { return true }

// A Preemption stops at most one goroutine in one step.
type Preemption struct {
	Pick, OneIn int    // The number Pick picks about one in OneIn places.
	Seed        uint64 // The seed decides whether a goroutine stops at one of these places.
	// IsUnchanged reports whether the view and the disk are still as they were before the step.
	IsUnchanged func() bool

	Thread int // The goroutine that has stopped gets this number.
}

// Plan applies the preemption to the rest of the step.
func Plan(p *Preemption) { live.plan = p }

// PreemptedAs returns the preempted goroutine that has this number, or nil.
func PreemptedAs(thread int) *Goroutine {
	for _, g := range live.preempted {
		if g.preemptedAs == thread {
			return g
		}
	}
	return nil
}

// picks lets every fourth goroutine pass, so that the second one at a place gets its turn too.
func (p *Preemption) picks(place uint64) bool {
	if p.OneIn > 1 && mix(uint64(p.Pick), place)%uint64(p.OneIn) != 0 {
		return false
	}
	p.Seed = mix(place, p.Seed) // This hash differs from the one above even if Seed equals Pick.
	return p.Seed%4 != 0
}

func (p *Preemption) spendOn(g *Goroutine) {
	for p.Thread = g.Key(); PreemptedAs(p.Thread) != nil; {
		p.Thread = keyOf(uint64(p.Thread))
	}
	g.preemptedAs, live.plan = p.Thread, nil
}

// stopsNew reports whether the caller has to preempt this new goroutine. `p` may be nil.
func (p *Preemption) stopsNew(g *Goroutine, place uint64) bool {
	if p == nil || me.printing > 0 || !p.picks(place) {
		return false
	}
	p.spendOn(g)
	return true
}

// stops reports whether the caller has to preempt the running goroutine. As in a search, one that
// has no lock may stop wherever it could wait. Anywhere else a change may be half done.
func (p *Preemption) stops(place uint64, couldWait bool) bool {
	g := me
	if g.Hurries || g.printing > 0 || !p.picks(place) ||
		(!couldWait || len(g.locks) > 0) && !p.IsUnchanged() || program.IsCalledBack() {
		return false
	}
	p.spendOn(g)
	return true
}

func (p *Preemption) before(o operation) {
	followsLock := o.g.hasJustLocked && o.isOwnChoice // A search does not stop there either.
	o.g.hasJustLocked = false
	if !followsLock && p.stops(o.g.placeHash(), !o.isOwnChoice || o.wouldWait) {
		// The other waiters of a lock rely on the first one to keep its place, and to wake them.
		ticket := o.g.ticket
		o.stop()
		o.g.ticket = ticket
	}
}

// afterWait may stop a goroutine that a timer or a channel has woken, before it reads anything.
func (g *Goroutine) afterWait() {
	if p := live.plan; p != nil && p.stops(mix(g.placeHash(), 0), true) {
		g.preempt(g.name() + " is preempted after its wait at " + g.Where())
		Park(nil)
	}
}
