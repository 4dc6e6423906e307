package clock

import (
	"math"
	"math/rand"
	"time"

	"scrutineer/lists"
	"scrutineer/step"
)

// RealTimers drives the clock of a simulation without ticks. Scrutineer fires each awaited timer by
// a request of its own. All times count from the epoch, which the nodes share.
type RealTimers interface {
	// Advance moves the clock, unless it is ahead, and fires the due timers that nothing waits for.
	Advance(to time.Duration)
	// Find returns the earliest awaited timer with this key, or nil.
	Find(key int) *Timer
	// Fire moves the clock on until the timer is due, and fires it.
	Fire(t *Timer)
	// FireLongTimers fires the awaited timers that last over an hour, and returns their names. Find
	// and Outlook ignore these timers. `settle` runs the goroutines that a timer has woken.
	FireLongTimers(settle func() bool) []string
	// Outlook describes the timers that would let a goroutine run.
	Outlook() Outlook
}

// An Outlook tells Scrutineer when the node needs its next request.
type Outlook struct {
	Timer   *Timer        // This timer fires next, unless it is nil.
	Next    time.Duration // It fires this long after the epoch.
	Longest time.Duration // Longest is the length of the longest timer, ignoring timers over an hour.
}

// real is the clock on which timers behave as on a real machine. Nobody stores the states of a
// simulation, so the selected clock still serves the methods that write states.
type real struct {
	Clock
	random *rand.Rand
}

// A real timer may always be late. Without this minimum, a loop could keep the clock from moving.
const shortestTimer = 100 * time.Microsecond

func (local) Simulate(random *rand.Rand) RealTimers {
	r := &real{selected, random}
	switchTo(r)
	return r
}

func (*real) Advance(to time.Duration) {
	advanceTo(to)
	due := make([]*Timer, 0, 8)
	for _, t := range running {
		if t.when < now && !t.IsAwaited() {
			due = append(due, t)
		}
	}
	for _, t := range due {
		if t.isActive { // The end of a context stops the timers of its children.
			t.Fire()
		}
	}
}

func (*real) Find(key int) (found *Timer) {
	for _, t := range running {
		isEarlier := found == nil || t.when < found.when
		if isEarlier && t.length <= LongestTimer && t.IsAwaited() && t.Key() == key {
			found = t
		}
	}
	return found
}

// Fire is a little late, as each real timer is. Code may rely on that: time.Since(start) > timeout.
func (r *real) Fire(t *Timer) {
	r.Advance(t.when)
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

func (r *real) WakeConstructor() bool {
	t := outlookUpTo(math.MaxInt64).Timer
	if t != nil {
		r.Fire(t)
	}
	return t != nil
}

func (*real) Outlook() Outlook { return outlookUpTo(LongestTimer) }

func outlookUpTo(lengthMax time.Duration) (o Outlook) {
	for _, t := range running {
		isNext := (o.Timer == nil || t.when < o.Next) && t.length <= lengthMax
		isLongest := t.length > o.Longest && t.length <= LongestTimer
		if !isNext && !isLongest || !t.IsAwaited() {
			continue
		}
		if isNext {
			o.Timer, o.Next = t, t.when
		}
		if isLongest {
			o.Longest = t.length
		}
	}
	return o
}

func (*real) HandlerSleep(length time.Duration, _ func() bool) time.Duration { return length }

func (*real) CallEnd(done <-chan struct{}) <-chan struct{} { return done }
func (*real) SharedTime() time.Duration                    { return now }
func (*real) ForPeer(body []byte) ([]byte, error)          { return body, nil }
func (*real) MoveOnDisk(disk string, _ Mover) string       { return disk }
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
