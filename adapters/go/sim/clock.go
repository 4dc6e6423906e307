// The input that lets time pass.
//
// With the clock `jump`, the node pauses for an hour, so all its timers are due. The state then
// needs neither the time that a timer has left nor the age of a stamp. With `exact`, timers fire in
// their real order, and the state has both.

package sim

import (
	"fmt"
	"time"

	"scrutineer/choice"
	"scrutineer/sched"
)

const (
	longestTimer = sched.LongestTimer
	roundsMax    = 512   // code may count hundreds of ticks to one timeout
	stopsMax     = 4     // timers before which a step may end
	firingsMax   = 50000 // in one round of the exact clock
)

// passTime fires timers until the node sends something new, or shows another view. In a round, each
// timer that runs at its beginning fires once.
func (l *life) passTime() {
	view, held := l.view().text, len(sched.Live.Held)
	open := append([]*openCall(nil), l.calls...)
	shows := func(t *sched.Timer) bool {
		t.Fire()
		hasRun := sched.Settle()
		return len(sched.Live.Held) != held || sched.Live.Choices.Stalls ||
			hasRun && (sched.Live.IsOver() || l.hasSentBeyond(open) || l.view().text != view)
	}
	last, begin := "", sched.Live.Now
	known := map[*sched.Site]bool{}
	for round := 1; ; round++ {
		timers := timersInReach()
		if t := firstNew(timers, known); t != nil && round > 1 && isLate(t, choice.NewTimer) {
			return
		}
		l.spareDeadlines()
		if passRound(timers, round == 1, shows) || len(l.sent) > 0 {
			return
		}
		if round >= roundsMax && (!sched.IsClockExact || sched.Live.Now-begin > 10*time.Second) {
			return
		}
		// A dump takes long, so only a few rounds look whether the node goes round in a circle.
		if round > 1 && round&(round-1) == 0 {
			state := sched.State()
			if state == last {
				return
			}
			last = state
		}
	}
}

// firstNew returns an awaited timer of a line that is not known, or nil. It adds all such lines.
func firstNew(timers []*sched.Timer, known map[*sched.Site]bool) (first *sched.Timer) {
	for _, t := range timers {
		if !known[t.Site] && t.IsAwaited() {
			if known[t.Site] = true; first == nil {
				first = t
			}
		}
	}
	return first
}

// isLate says whether the step ends before this timer.
func isLate(t *sched.Timer, kind choice.Kind) bool {
	if sched.ChooseAt(t.Site, kind, 2) == 0 {
		return false
	}
	sched.Say(fmt.Sprint("time passes, but ", t, " does not fire yet"))
	return true
}

func timersInReach() []*sched.Timer {
	all := sched.Timers()
	for len(all) > 0 && all[len(all)-1].Length > longestTimer {
		if t := all[len(all)-1]; t.IsAwaited() {
			sched.Bound(t.NeverFires())
		}
		all = all[:len(all)-1]
	}
	return all
}

// passRound returns true as soon as a timer shows, or the step ends before one.
func passRound(timers []*sched.Timer, mayChoose bool, shows func(*sched.Timer) bool) bool {
	// A vote or a lease may run out in silence, and a message may come before the next timer.
	stops := 0
	ends := func(t *sched.Timer) bool {
		if mayChoose && t.WouldWake() && stops < stopsMax {
			if stops++; isLate(t, choice.PendingTimer) {
				return true
			}
		}
		return shows(t)
	}
	if sched.IsClockExact {
		return passExactly(timers, ends)
	}
	sched.Live.Now += longestTimer
	if mayChoose {
		timers = withChosenFirst(timers)
	}
	for _, t := range timers {
		if t.IsDue() && ends(t) {
			return true
		}
	}
	return false
}

// The state lacks the timers that the code has dropped, so these must not decide how far time goes.
func passExactly(timers []*sched.Timer, ends func(*sched.Timer) bool) bool {
	end := sched.Live.Now
	for _, t := range timers {
		if t.IsAwaited() && t.When > end {
			end = t.When
		}
	}
	if end == sched.Live.Now {
		end += sched.ExactMemory
	}
	for k := 0; k < firingsMax; k++ {
		t := sched.Earliest()
		if t == nil || t.When > end {
			break
		}
		if sched.Live.Now = t.When; ends(t) {
			return true
		}
	}
	sched.Live.Now = end
	return false
}

func withChosenFirst(timers []*sched.Timer) []*sched.Timer {
	var rivals []*sched.Timer
	for _, t := range timers {
		if t.IsAwaited() && (rivals == nil || !t.IsLike(rivals[len(rivals)-1])) {
			rivals = append(rivals, t)
		}
	}
	chosen := sched.Choose(choice.FirstTimer, len(rivals))
	if chosen == 0 {
		return timers
	}
	sched.Say(fmt.Sprint(rivals[chosen], " fires before ", rivals[0]))
	return append([]*sched.Timer{rivals[chosen]}, timers...)
}

// A short timer that only repeats an open call must not keep the longer ones from firing.
func (l *life) hasSentBeyond(open []*openCall) bool {
	for _, one := range l.sent {
		key, isOpen := parseBody(one.body).key(one.dest), false
		for _, c := range open {
			isOpen = isOpen || c.key == key
		}
		if !isOpen {
			return true
		}
	}
	return false
}

// pauseIn takes the last step of the history again under the exact clock, which has had the earlier
// steps as `exactHistory`. It returns why the node needs a pause for this step; else "".
func (p *program) pauseIn(r *request, sent []sentMessage) (why string) {
	expected := live.visible(sent)
	sched.IsClockExact = true
	defer func() {
		sched.IsClockExact = false
		p.replay(p.history)
	}()
	// The same race has another number under the other clock.
	var counts choice.Counts
	for k := 0; k <= counts.Offered(); k++ {
		other := *r
		other.preemption = counts.Way(k)
		history := append(p.exactHistory[:len(p.exactHistory):len(p.exactHistory)], &other)
		p.replay(history)
		if live.visible(live.sent) == expected {
			p.exactHistory = history
			return ""
		}
		if k == 0 && r.Choice > 0 {
			counts = sched.Live.Choices.Counts
		}
	}
	p.exactHistory = nil
	return "with exact timers, " + nameOf(sched.Node) + " would do something else first"
}

// visible returns what the others and the properties see of a step.
func (l *life) visible(sent []sentMessage) string {
	if sched.Live.IsOver() {
		return sched.Live.Panic + sched.Live.Exit
	}
	parts := map[string]bool{l.view().text: true}
	for _, one := range sent {
		parts[nameOf(one.dest)+string(one.body)] = true
	}
	for _, g := range sched.Live.Held {
		parts["delayed at "+g.Where()] = true
	}
	return fmt.Sprint(parts) // it sorts the keys
}
