package clock

import (
	"fmt"
	"time"

	"scrutineer/choice"
	"scrutineer/state"
	"scrutineer/step"
	"scrutineer/trail"
)

// jump makes each round of a timeout a pause of an hour, after which all timers are due. The state
// then needs neither the time that a timer has left nor the age of a timestamp.
type jump struct{ local }

func (jump) Assumptions() (general, ofTimeouts []string) {
	return choice.Assumptions(),
		[]string{"a timeout is a long pause, after which short timers fire first"}
}

func (jump) PassTime(n Node) { passRounds(n, 0, jumpOnce) }

func jumpOnce(r round) (hasEnded bool) {
	// A deadline that only an open call waits for is left to the input `expire`.
	for _, t := range r.node.Deadlines() {
		if !t.IsAwaited() {
			t.spare()
		}
	}
	now += LongestTimer
	if r.isFirst {
		r.timers = withChosenFirst(r.timers)
	}
	for _, t := range r.timers {
		if t.isDue() && r.fire(t) {
			return true
		}
	}
	return false
}

// spare keeps the timer from becoming due in the next jump.
func (t *Timer) spare() { t.when = now + LongestTimer + t.length }

// withChosenFirst offers preemptions that let a longer timer fire before the shortest one.
func withChosenFirst(timers []*Timer) []*Timer {
	var candidates []*Timer
	for _, t := range timers {
		if t.IsAwaited() && (candidates == nil || !t.isLike(candidates[len(candidates)-1])) {
			candidates = append(candidates, t)
		}
	}
	chosen := step.Choose(choice.FirstTimer, len(candidates))
	if chosen == 0 {
		return timers
	}
	trail.Say(fmt.Sprint(candidates[chosen], " fires before ", candidates[0]))
	return append([]*Timer{candidates[chosen]}, timers...)
}

func (jump) AfterExpiry(func() Node) {}

func (j jump) WithoutPauses(f func()) bool {
	use(exact{})
	defer use(j)
	f()
	return true
}

// CallEnd never forces a call to end. The server's undo relies on that: it treats a reply that
// changes nothing as if the call were still open.
func (jump) CallEnd(<-chan struct{}) <-chan struct{} { return nil }

// showsAge is false for the past, because each jump is longer than any timer.
func (jump) showsAge(t time.Duration) bool { return t >= now }

func (jump) timeLeft(t *Timer) time.Duration { return t.length }
func (jump) areTied(t, other *Timer) bool    { return t.isLike(other) }

func (jump) appendTimer(text []byte, _ *state.Dumper, t *Timer) []byte {
	return t.appendLength(text)
}
