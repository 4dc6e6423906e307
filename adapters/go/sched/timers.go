// The clock and its timers. Time passes only while all goroutines wait.

package sched

import (
	"fmt"
	"reflect"
	"sort"
	"time"

	"scrutineer/choice"
)

// HasSynchronousTimers is set if timers are those of Go 1.23: Stop and Reset empty the channel.
var HasSynchronousTimers bool

// Now returns the time of the node.
func Now() time.Time {
	Poll()
	return time.Unix(epoch, int64(Live.Now)).UTC()
}

// A Timer wakes a sleeper, sends on a channel, starts a function, or ends a context.
type Timer struct {
	When, Length time.Duration
	Site         *Site // where it was made

	isActive, repeats bool
	spared            time.Duration // by which Spare has put it off
	sleeper           *Goroutine
	channel           *channel
	f                 func()
	context           Expiring
}

// Expiring is a context with a deadline. Its timer is in the state only while the context is.
type Expiring interface {
	Expire()
	Waiter() *Goroutine // for its end; nil if there is none
}

// NewDeadline returns a running timer that ends the context.
func NewDeadline(length time.Duration, context Expiring) *Timer {
	t := &Timer{Site: Here(), context: context}
	t.Reset(length)
	return t
}

// Deadline returns when a running timer fires. With the clock `jump` it has all its time left.
func (t *Timer) Deadline() time.Time {
	if IsClockExact || IsTimeReal() {
		return Now().Add(t.When - Live.Now)
	}
	return Now().Add(t.Length)
}

// NewTimer returns a timer that does not run yet, and its channel.
func NewTimer(repeats bool) (*Timer, chan time.Time) {
	c := make(chan time.Time, 1)
	t := &Timer{Site: Here(), repeats: repeats, channel: channelOf(reflect.ValueOf(c))}
	t.channel.timer = t
	return t, c
}

// AfterFunc is time.AfterFunc.
func AfterFunc(length time.Duration, f func()) *Timer {
	t := &Timer{Site: Here(), f: f}
	t.Reset(length)
	return t
}

// Sleep is time.Sleep.
func Sleep(length time.Duration) {
	// A handler that sleeps before all else mostly plays a slow network. But it may have read
	// something without a lock, so it is a choice that the sleep lasts.
	isFirst := me.Serves != "" && me.IsFresh && me.turns == 0 && Tick == 0 && !IsTimeReal()
	if length <= 0 || isFirst && !me.isLate(choice.HandlerSleep) {
		Poll()
		return
	}
	sleep(length)
}

func sleep(length time.Duration) {
	g := me
	g.sleep = &Timer{Site: g.site(), sleeper: g}
	g.sleep.Reset(length)
	Park(nil)
	g.sleep.Stop()
	g.sleep = nil
}

// Stop returns whether the timer ran.
func (t *Timer) Stop() bool {
	wasActive := t.isActive
	if t.isActive = false; wasActive {
		Live.timers = Without(Live.timers, t)
	}
	if HasSynchronousTimers && t.channel != nil && len(t.channel.queue) > 0 {
		t.channel.queue, wasActive = nil, true
	}
	return wasActive
}

// Reset starts the timer anew, and returns whether it ran.
func (t *Timer) Reset(length time.Duration) bool {
	wasActive := t.Stop()
	if IsTimeReal() && length < shortestTimer && (length > 0 || t.f != nil) {
		length = shortestTimer
	}
	if length <= 0 {
		t.FireAlone()
		return wasActive
	}
	const century = 100 * 365 * 24 * time.Hour // "for ever" must not overflow
	if length > century {
		length = century
	}
	if length <= LongestTimer {
		RequireWholeTicks("a timer lasts", length)
	} else if Tick > 0 {
		Bound(t.NeverFires())
	}
	t.Length, t.When, t.isActive, t.spared = length, Live.Now+length, true, 0
	Live.timers = append(Live.timers, t)
	return wasActive
}

// Spare keeps the timer from running out in the next jump of the clock.
func (t *Timer) Spare() {
	when := Live.Now + LongestTimer + t.Length
	t.When, t.spared = when, t.spared+when-t.When
}

// NeverFires is the remark on a timer that is longer than LongestTimer.
func (t *Timer) NeverFires() string {
	return "the timer of " + t.Site.Where + " lasts over an hour, and never fires"
}

// IsDue says whether the timer runs, and its time has come.
func (t *Timer) IsDue() bool { return t.isActive && t.When <= Live.Now }

// Fire also fires the due timers of the same place and length. Code often has one for each peer,
// and an order among them would tell the peers apart.
func (t *Timer) Fire() {
	t.noteTies()
	for _, one := range append([]*Timer(nil), Live.timers...) {
		if one.IsDue() && one.IsLike(t) {
			one.FireAlone()
		}
	}
}

// A sleeper or a function can still be preempted after its timer has fired. But a select takes the
// case of the timer that fires first.
func (t *Timer) noteTies() {
	if Live.Choices.Place == nil || t.sleeper != nil || t.f != nil {
		return
	}
	for _, one := range Live.timers {
		isTied := one != t && one.IsDue() && (one.IsLike(t) || IsClockExact)
		if isTied && one.IsAwaited() && t.IsAwaited() {
			ChooseAt(t.Site, choice.TimerTie, 2)
		}
	}
}

// IsLike says whether two timers fire together.
func (t *Timer) IsLike(other *Timer) bool {
	return t.Site == other.Site && t.Length == other.Length
}

// FireAlone fires this timer, due or not.
func (t *Timer) FireAlone() {
	next := Live.Now + t.Length
	if t.repeats && (Tick > 0 || IsTimeReal() && t.IsDue()) { // a late ticker keeps its beat
		next -= (Live.Now - t.When) % t.Length
	}
	if t.When = next; !t.repeats {
		t.isActive, Live.timers = false, Without(Live.timers, t)
	}
	g := t.waiter()
	if t.f != nil {
		g = spawnCallback(t)
	} else if t.context != nil {
		t.context.Expire()
	} else if t.sleeper != nil {
		g.Wake("")
	} else if tick := (Case{channel: t.channel, isSend: true, value: Now()}); tick.isReady() {
		tick.take()
	}
	if Watching && g != nil && g.cases == nil {
		g.cause = "woken by " + t.String()
	}
}

func (t *Timer) String() string {
	return fmt.Sprintf("the timer of %s (%v)", t.Site.Where, t.Length.Round(time.Millisecond))
}

func (t *Timer) waiter() *Goroutine {
	if t.channel != nil {
		return t.channel.waiter(false)
	} else if t.context != nil {
		return t.context.Waiter()
	}
	return t.sleeper
}

// IsAwaited says whether a goroutine would run if the timer fired now.
func (t *Timer) IsAwaited() bool { return t.f != nil || t.waiter() != nil }

// WouldWake says the same of all the timers that Fire would fire.
func (t *Timer) WouldWake() bool {
	for _, one := range Live.timers {
		if one.IsDue() && one.IsLike(t) && one.IsAwaited() {
			return true
		}
	}
	return false
}

func (g *Goroutine) waitsForTimer() bool {
	for _, one := range g.cases {
		if c := one.channel; c != nil && c.timer != nil && c.timer.isActive {
			return true
		}
	}
	return g.sleep != nil
}

// Timers returns those that run, the short ones first.
func Timers() []*Timer {
	all := append([]*Timer(nil), Live.timers...)
	if len(all) > 1 {
		sort.SliceStable(all, func(i, j int) bool { return all[i].isBefore(all[j]) })
	}
	return all
}

func (t *Timer) isBefore(other *Timer) bool {
	if t.Length != other.Length {
		return t.Length < other.Length
	}
	return t.Site.isBefore(other.Site)
}

// Earliest returns the timer that a real clock would fire next; nil if none runs.
func Earliest() (next *Timer) {
	for _, t := range Live.timers {
		if next == nil || t.When < next.When || t.When == next.When && t.isBefore(next) {
			next = t
		}
	}
	return next
}
