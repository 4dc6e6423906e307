package sched

import (
	"fmt"
	"math/rand"

	"scrutineer/state"
	"scrutineer/step"
)

// fair is the policy of a real machine. Goroutines are served in the order in which they came, so
// none starves. Selects and maps are random, and no goroutine is dropped.
type fair struct{ random *rand.Rand }

// ScheduleFairly resumes all preempted goroutines, and uses the fair policy until the next restart.
// From then on, steps must have the option SkipsChoices.
func ScheduleFairly(source *rand.Rand) {
	live.policy = fair{source}
	for len(live.preempted) > 0 {
		live.preempted[0].Resume()
	}
}

func (fair) next() *Goroutine                  { return longestWaiting(canRun) }
func (fair) first(among candidates) *Goroutine { return longestWaiting(among.has) }

func (f fair) selectCase(ready int) int {
	if me == outside || me.isHidden() { // A view must not use up random numbers.
		return 0
	}
	return f.random.Intn(ready)
}

func (f fair) orderEntries(all []state.Entry) {
	if me != outside && !me.isHidden() {
		f.random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	}
}

// isPromised gives a lock to the goroutine that has waited longest, as Go does after 1 ms.
func (fair) isPromised(m *RWMutex, reads bool) bool {
	next := longestWaiting(func(g *Goroutine) bool { return g.lock == m && !(reads && g.reads) })
	return next != nil && next.ticket < me.ticket
}

// wakeWaiters wakes only the first waiter if that is a writer, because thousands may wait.
func (fair) wakeWaiters(m *RWMutex) {
	next := longestWaiting(func(g *Goroutine) bool { return g.lock == m })
	if next != nil && !next.reads {
		next.Wake("")
	} else {
		WakeAll(&m.point)
	}
}

// cutsEndlessStep makes a run void that would use up the processor or the memory.
func (fair) cutsEndlessStep(g *Goroutine, switches int) bool {
	const iterationsMax, goroutinesMax = 5_000_000, 10_000
	switch {
	case switches >= live.switchesMax || live.iterations > iterationsMax:
		step.Bound(g.Where() + " runs again and again without waiting, which real time cannot follow")
	case len(live.all) > goroutinesMax:
		step.Bound(fmt.Sprintf("more than %d goroutines pile up", goroutinesMax))
	default:
		return false
	}
	return true
}

func (fair) hidesPrinting() bool          { return false }
func (fair) prune(int)                    {}
func (fair) drop(*Goroutine, string) bool { return false }
func (fair) remark(string)                {}
