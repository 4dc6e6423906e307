package clock

import (
	"fmt"
	"sort"
	"time"

	"scrutineer/choice"
	"scrutineer/lists"
	"scrutineer/program"
	"scrutineer/state"
	"scrutineer/step"
)

// A Purpose says what a timer does when it fires.
type Purpose int

const (
	WakesSleeper Purpose = iota
	StartsFunction
	SendsOnce
	SendsRepeatedly
	EndsContext
)

// An Alarm carries out the purpose of a timer. The scheduler implements it.
type Alarm interface {
	Ring()
	// IsAwaited reports whether Ring would let a goroutine run.
	IsAwaited() bool
	// Key names an awaited timer in a simulation.
	Key() int
}

// A Timer rings its Alarm after some time.
type Timer struct {
	Alarm
	purpose      Purpose
	site         *program.Site
	when, length time.Duration
	isActive     bool
}

// running lists the active timers in the order of their starts.
var running []*Timer

// NewTimer returns a timer that does not run yet.
func NewTimer(site *program.Site, purpose Purpose, alarm Alarm) Timer {
	return Timer{Alarm: alarm, purpose: purpose, site: site}
}

// Running returns the active timers. The caller must neither change nor keep the list.
func Running() []*Timer { return running }

// Site returns where the timer was made.
func (t *Timer) Site() *program.Site { return t.site }

// Length returns the duration with which the timer was last started.
func (t *Timer) Length() time.Duration { return t.length }

// IsActive reports whether the timer runs.
func (t *Timer) IsActive() bool { return t.isActive }

// Deadline returns when a running timer fires, as the code sees it.
func (t *Timer) Deadline() time.Time { return Now().Add(current.timeLeft(t)) }

// Start starts a timer that does not run. It fails if the clock cannot represent the length.
func (t *Timer) Start(length time.Duration) error {
	length, err := current.lengthOf(t, length)
	if err != nil {
		return err
	} else if length <= 0 {
		t.Fire()
		return nil
	}
	const century = 100 * 365 * 24 * time.Hour // A sleep for ever must not overflow the clock.
	if length > century {
		length = century
	}
	t.length, t.when, t.isActive = length, now+length, true
	running = append(running, t)
	return nil
}

// Cancel stops the timer, and reports whether it was running.
func (t *Timer) Cancel() bool {
	wasActive := t.isActive
	if t.isActive = false; wasActive {
		running = lists.Without(running, t)
	}
	return wasActive
}

// Rewind gives a running timer its whole length again.
func (t *Timer) Rewind() { t.when = now + t.length }

// Fire rings the alarm, whether or not the timer is due.
func (t *Timer) Fire() {
	if t.purpose == SendsRepeatedly {
		t.when = now + t.length - current.lateness(t)
	} else {
		t.when = now + t.length
		t.Cancel()
	}
	t.Ring()
}

// FireNext moves the clock to the earliest timer, and fires it. It returns false if no timer runs.
func FireNext() bool {
	t := earliest()
	if t != nil {
		now = t.when
		t.fireWithPeers()
	}
	return t != nil
}

// fireWithPeers also fires the due timers of the same site and length. Code often has one for each
// peer, and an order among them would break the symmetry of the peers.
func (t *Timer) fireWithPeers() {
	t.noteTies()
	for _, one := range append([]*Timer(nil), running...) {
		if one.isDue() && one.isLike(t) {
			one.Fire()
		}
	}
}

// noteTies reports timers whose order is fixed although it may matter. A sleeper or a function can
// still be preempted after its timer has fired, but a select takes the timer that fires first.
func (t *Timer) noteTies() {
	if !step.Current.Options.IsReported || t.purpose == WakesSleeper || t.purpose == StartsFunction {
		return
	}
	for _, one := range running {
		if one != t && one.isDue() && current.areTied(one, t) && one.IsAwaited() && t.IsAwaited() {
			step.ChooseAt(t.site, choice.TimerTie, 2)
		}
	}
}

func (t *Timer) isDue() bool { return t.isActive && t.when <= now }

func (t *Timer) isLike(other *Timer) bool {
	return t.site == other.site && t.length == other.length
}

// wouldWake reports whether fireWithPeers would let a goroutine run.
func (t *Timer) wouldWake() bool {
	for _, one := range running {
		if one.isDue() && one.isLike(t) && one.IsAwaited() {
			return true
		}
	}
	return false
}

func (t *Timer) String() string {
	return fmt.Sprintf("the timer of %s (%v)", t.site.Where, t.length.Round(time.Millisecond))
}

func (t *Timer) neverFires() string {
	return "the timer of " + t.site.Where + " lasts over an hour, and never fires"
}

var timerText []byte // Each call of Write reuses this buffer.

// Write appends the timer to a dump.
func (t *Timer) Write(d *state.Dumper) {
	if !t.isActive {
		d.Put(`"stopped"`)
		return
	}
	timerText = current.appendTimer(append(timerText[:0], t.site.Where...), d, t)
	d.PutString(string(timerText))
}

func (t *Timer) appendLength(text []byte) []byte {
	return state.AppendDuration(append(text, ' '), t.length)
}

// sortedTimers returns the running timers, the shortest first.
func sortedTimers() []*Timer {
	all := append([]*Timer(nil), running...)
	if len(all) > 1 {
		sort.SliceStable(all, func(i, j int) bool { return all[i].isBefore(all[j]) })
	}
	return all
}

func (t *Timer) isBefore(other *Timer) bool {
	if t.length != other.length {
		return t.length < other.length
	}
	return t.site.IsBefore(other.site)
}

// earliest returns the timer that a real clock would fire next, or nil.
func earliest() (next *Timer) {
	for _, t := range running {
		if next == nil || t.when < next.when || t.when == next.when && t.isBefore(next) {
			next = t
		}
	}
	return next
}
