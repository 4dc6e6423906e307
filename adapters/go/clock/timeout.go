// The input `timeout` fires timers until the node does something that others can see. It works in
// rounds. In one round, each timer that was running at its beginning fires at least once.

package clock

import (
	"fmt"
	"time"

	"scrutineer/choice"
	"scrutineer/program"
	"scrutineer/state"
	"scrutineer/step"
	"scrutineer/trail"
)

const (
	roundsMax = 512 // Code may count hundreds of its own ticks until one timeout.
	stopsMax  = 4   // A round offers a preemption before at most this many timers.
)

// A Node is what the clock needs of the node while time passes.
type Node interface {
	// React runs the goroutines that a timer has woken, and reports whether the step should end.
	React() bool
	// HasSent reports whether the step has sent a message.
	HasSent() bool
	// Deadlines returns the timers of the open calls that the input `expire` may end.
	Deadlines() []*Timer
}

type round struct {
	node    Node
	timers  []*Timer
	isFirst bool // Only the first round offers preemptions before its timers.
	stops   int
}

// passRounds calls `pass` for each round until it returns true, or the node merely repeats itself.
// It gives up after roundsMax rounds, but not before `timeMin` has passed.
func passRounds(n Node, timeMin time.Duration, pass func(round) (hasEnded bool)) {
	last, begin := "", now
	known := map[*program.Site]bool{}
	for number := 1; ; number++ {
		timers := timersInReach()
		if t := firstNew(timers, known); t != nil && number > 1 && isLate(t, choice.NewTimer) {
			return
		}
		if pass(round{node: n, timers: timers, isFirst: number == 1}) || n.HasSent() ||
			number >= roundsMax && now-begin > timeMin {
			return
		}
		// A dump is slow, so only rounds 2, 4, 8 and so on look for a repeated state.
		if number > 1 && number&(number-1) == 0 {
			text := state.Text()
			if text == last {
				return
			}
			last = text
		}
	}
}

// fire fires a timer, and reports whether the step ends. A preemption may end it before the timer:
// a vote or a lease may expire silently, and a message may arrive before the next timer fires.
func (r *round) fire(t *Timer) (hasEnded bool) {
	if r.isFirst && t.wouldWake() && r.stops < stopsMax {
		if r.stops++; isLate(t, choice.PendingTimer) {
			return true
		}
	}
	t.fireWithPeers()
	return r.node.React()
}

// firstNew adds the sites of the awaited timers to `known`. It returns the first timer whose site
// was new, or nil.
func firstNew(timers []*Timer, known map[*program.Site]bool) (first *Timer) {
	for _, t := range timers {
		if !known[t.site] && t.IsAwaited() {
			if known[t.site] = true; first == nil {
				first = t
			}
		}
	}
	return first
}

// isLate lets the search end the step before this timer fires, at the cost of one preemption. It
// reports whether the search has chosen to do so.
func isLate(t *Timer, kind choice.Kind) bool {
	if step.ChooseAt(t.site, kind, 2) == 0 {
		return false
	}
	trail.Say(fmt.Sprint("time passes, but ", t, " does not fire yet"))
	return true
}

func timersInReach() []*Timer {
	all := sortedTimers()
	for len(all) > 0 && all[len(all)-1].length > LongestTimer {
		if t := all[len(all)-1]; t.IsAwaited() {
			step.Bound(t.neverFires())
		}
		all = all[:len(all)-1]
	}
	return all
}
