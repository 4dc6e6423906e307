// In a simulation, a seed decides the order of goroutines, and a step may preempt one of them at a
// place that Scrutineer has picked.

package sched

import (
	"fmt"
	"math/rand"

	"scrutineer/program"
	"scrutineer/state"
	"scrutineer/step"
)

// seeded is the policy of a simulation. The order of goroutines, selects and maps is random.
// Waiters are served in the order in which they came, so none starves. No goroutine is dropped.
type seeded struct{ random *rand.Rand }

// ScheduleRandomly uses that policy until the next restart. Steps need the option SkipsChoices.
func ScheduleRandomly(source *rand.Rand) {
	live.policy, live.skipsVariables = seeded{source}, true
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
	if p := live.plan; p != nil && p.OthersFirst {
		p.othersAtTurn = count - 1
		for _, g := range live.all {
			if canRun(g) && !g.hasBegun {
				return g
			}
		}
	}
	return chosen
}

func (seeded) first(among candidates) *Goroutine { return longestWaiting(among.has) }

func (s seeded) selectCase(ready int) int {
	if me == outside || me.isHidden() { // A view must not use up random numbers.
		return 0
	}
	return s.random.Intn(ready)
}

func (s seeded) orderEntries(all []state.Entry) {
	if me != outside && !me.isHidden() {
		s.random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	}
}

// isPromised gives a lock to the goroutine that has waited longest, as Go does after 1 ms.
func (seeded) isPromised(m *RWMutex, reads bool) bool {
	next := longestWaiting(func(g *Goroutine) bool { return g.lock == m && !(reads && g.reads) })
	return next != nil && next.ticket < me.ticket
}

// wakeWaiters wakes only the first waiter if that is a writer, because thousands may wait.
func (seeded) wakeWaiters(m *RWMutex) {
	next := longestWaiting(func(g *Goroutine) bool { return g.lock == m })
	if next != nil && !next.reads {
		next.Wake("")
	} else {
		WakeAll(&m.point)
	}
}

// cutsEndlessStep makes a run void that would use up the processor or the memory.
func (seeded) cutsEndlessStep(g *Goroutine, switches int) bool {
	const iterationsMax, goroutinesMax = 5_000_000, 10_000
	switch {
	case switches >= live.switchesMax || live.iterations > iterationsMax:
		step.Bound(g.Where() + " runs again and again without waiting, so no time can pass")
	case len(live.all) > goroutinesMax:
		step.Bound(fmt.Sprintf("more than %d goroutines pile up", goroutinesMax))
	default:
		return false
	}
	return true
}

func (seeded) hidesPrinting() bool          { return true }
func (seeded) prune(int)                    {}
func (seeded) drop(*Goroutine, string) bool { return false }
func (seeded) remark(string)                {}

// A Preemption stops at most one goroutine in one step. With OthersFirst it may stop several, which
// then share their number.
type Preemption struct {
	Pick, OneIn int    // The number Pick picks about one in OneIn places.
	Seed        uint64 // The seed decides whether a goroutine stops at one of these places.
	OthersFirst bool   // A goroutine stops once it has woken another one, and only then.
	// IsUnchanged reports whether the view and the disk are still as they were before the step.
	IsUnchanged func() bool

	Thread int // The goroutine that has stopped gets this number.

	othersAtTurn int // So many others could run when the running goroutine got its turn.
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
	if p.OthersFirst {
		others := 0
		for _, g := range live.all {
			if g != me && canRun(g) {
				others++
			}
		}
		return others > p.othersAtTurn
	}
	if p.OneIn > 1 && mix(uint64(p.Pick), place)%uint64(p.OneIn) != 0 {
		return false
	}
	p.Seed = mix(place, p.Seed) // This hash differs from the one above even if Seed equals Pick.
	return p.Seed%4 != 0
}

func (p *Preemption) spendOn(g *Goroutine) {
	if p.Thread == 0 {
		for p.Thread = g.Key(); PreemptedAs(p.Thread) != nil; {
			p.Thread = keyOf(uint64(p.Thread))
		}
	}
	if g.preemptedAs = p.Thread; !p.OthersFirst {
		live.plan = nil
	}
}

// stopsNew reports whether the caller has to preempt this new goroutine. `p` may be nil.
func (p *Preemption) stopsNew(g *Goroutine, place uint64) bool {
	if p == nil || p.OthersFirst || me.printing > 0 || !p.picks(place) {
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
