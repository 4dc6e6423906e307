package clock

import (
	"fmt"
	"math"
	"math/rand"
	"time"

	"scrutineer/lists"
	"scrutineer/step"
)

// RealTime drives the clock on which timers behave as on a real machine. The function `settle` runs
// the goroutines that a timer has woken.
type RealTime interface {
	// Begin switches to this clock until the next restart. The node continues as after a pause.
	Begin()
	// PassUntil fires the timers up to this time since Begin.
	PassUntil(elapsed time.Duration, settle func() bool)
	// FireLongTimers fires the awaited timers that last over an hour, and returns their names.
	FireLongTimers(settle func() bool) []string
	// Outlook describes the timers that would let a goroutine run. The other timers need no request
	// at their time, because PassUntil fires them before any code can notice.
	Outlook() Outlook
}

// An Outlook tells Scrutineer when the node needs its next request.
type Outlook struct {
	Timer   *Timer        // This timer fires next, unless it is nil.
	Next    time.Duration // It fires this long after Begin.
	Longest time.Duration // Longest is the length of the longest timer, ignoring timers over an hour.
}

// real takes over from another clock in the middle of an incarnation. Nobody stores the states of
// the rest of that run, so the previous clock still serves the methods that write states.
type real struct {
	Clock
	begin  time.Duration
	random *rand.Rand
}

// A real timer may always be late. Without this minimum, a loop could keep the clock from moving.
const shortestTimer = 100 * time.Microsecond

func (r *real) Begin() {
	r.begin = now
	switchTo(r)
	for _, t := range running {
		if t.length <= LongestTimer {
			t.when -= t.spared
		} else { // A jump represents a pause of any length, so it brings no long timer nearer.
			t.Rewind()
		}
		if t.spared = 0; t.length < shortestTimer {
			t.length = shortestTimer
		}
	}
}

func (r *real) PassUntil(elapsed time.Duration, settle func() bool) {
	const firingsMax = 200_000
	end := r.begin + elapsed
	for firings := 0; !step.IsVoid(); firings++ {
		t := earliest()
		if t == nil || t.when > end {
			break
		} else if firings == firingsMax {
			step.Bound(fmt.Sprint(t, " fires too often to follow it in real time"))
		}
		r.Fire(t)
		settle()
	}
	advanceTo(end)
}

// Fire is a little late, as each real timer is. Code may rely on that: time.Since(start) > timeout.
func (r *real) Fire(t *Timer) {
	advanceTo(t.when + 1 + time.Duration(r.random.Intn(999)))
	t.Fire()
}

func advanceTo(when time.Duration) {
	if when > now {
		now = when
	}
}

func (*real) FireLongTimers(settle func() bool) (fired []string) {
	for _, t := range sortedTimers() {
		if t.length > LongestTimer && t.isActive && t.IsAwaited() && !step.IsVoid() {
			fired = lists.WithLast(fired, t.String())
			t.Fire()
			settle()
		}
	}
	return fired
}

func (r *real) Outlook() Outlook { return r.outlookUpTo(math.MaxInt64) }

func (r *real) outlookUpTo(lengthMax time.Duration) (o Outlook) {
	for _, t := range running {
		when := t.when - r.begin
		isNext := (o.Timer == nil || when < o.Next) && t.length <= lengthMax
		isLongest := t.length > o.Longest && t.length <= LongestTimer
		if !isNext && !isLongest || !t.IsAwaited() {
			continue
		}
		if isNext {
			o.Timer, o.Next = t, when
		}
		if isLongest {
			o.Longest = t.length
		}
	}
	return o
}

func (*real) HandlerSleep(length time.Duration, _ func() bool) time.Duration { return length }

func (*real) CallEnd(done <-chan struct{}) <-chan struct{} { return done }
func (r *real) SharedTime() time.Duration                  { return now - r.begin }
func (*real) timeLeft(t *Timer) time.Duration              { return t.when - now }

func (*real) lengthOf(t *Timer, wanted time.Duration) (time.Duration, error) {
	if wanted < shortestTimer && (wanted > 0 || t.purpose == StartsFunction) {
		return shortestTimer, nil
	}
	return wanted, nil
}

func (*real) lateness(ticker *Timer) time.Duration {
	if !ticker.isDue() { // FireLongTimers fires a ticker early.
		return 0
	}
	return (now - ticker.when) % ticker.length
}
