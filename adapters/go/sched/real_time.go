// Real time: the end of a life in which timers, chance and waiting are as on a real machine.
//
// A search fixes these things, so that its states repeat. That can keep a correct cluster from ever
// electing a leader, so only a run in real time may say that none comes. Nobody stores a state of
// such a run. What it cannot imitate is a Bound, which voids it.

package sched

import (
	"fmt"
	"math/rand"
	"time"
)

const (
	// A real timer may always be late. Without this floor, a loop could keep the clock from moving.
	shortestTimer = 100 * time.Microsecond

	firingsMax    = 200_000   // in one call of PassUntil
	loopTurnsMax  = 5_000_000 // in one step, of the loops that may be busy waits
	goroutinesMax = 10_000
)

type realTime struct {
	begin  time.Duration // on the node's clock
	chance *rand.Rand
}

// IsTimeReal says whether the life has come into real time.
func IsTimeReal() bool { return Live.real != nil }

// BeginRealTime lasts until the end of the life. The node goes on as it would after a pause.
func BeginRealTime(seed int64) {
	Live.real = &realTime{Live.Now, rand.New(&splitMix{uint64(seed)<<4 + uint64(Node)})}
	for _, t := range Live.timers {
		if t.Length <= LongestTimer {
			t.When -= t.spared
		} else { // a jump stands for a pause of any length, so it brings no long timer nearer
			t.When = Live.Now + t.Length
		}
		if t.spared = 0; t.Length < shortestTimer {
			t.Length = shortestTimer
		}
	}
	for len(Live.Held) > 0 {
		Live.Held[0].Release()
	}
}

// splitMix is the generator of Steele, Lea and Flood. It takes no time to seed, and gives the same
// numbers with each version of Go.
type splitMix struct{ state uint64 }

func (s *splitMix) Seed(seed int64) { s.state = uint64(seed) }
func (s *splitMix) Int63() int64    { return int64(s.Uint64() >> 1) }

func (s *splitMix) Uint64() uint64 {
	s.state += 0x9e3779b97f4a7c15
	mixed := (s.state ^ s.state>>30) * 0xbf58476d1ce4e5b9
	mixed = (mixed ^ mixed>>27) * 0x94d049bb133111eb
	return mixed ^ mixed>>31
}

// realChance returns nil outside real time. Reading the view must not change the run.
func realChance() *rand.Rand {
	if Live.real == nil || me == outside {
		return nil
	}
	return Live.real.chance
}

// Elapsed returns the time since BeginRealTime.
func Elapsed() time.Duration { return Live.Now - Live.real.begin }

// IsVoid says whether the run has ended, or has stopped being faithful.
func IsVoid() bool { return Live.IsOver() || len(Live.Bounds) > 0 }

// PassUntil fires the timers up to this time since BeginRealTime, and runs what they wake.
func PassUntil(elapsed time.Duration) {
	end := Live.real.begin + elapsed
	for firings := 0; !IsVoid(); firings++ {
		t := Earliest()
		if t == nil || t.When > end {
			break
		} else if firings == firingsMax {
			Bound(fmt.Sprint(t, " fires too often to follow it in real time"))
		}
		// No real timer is punctual, and code may count on that: time.Since(start) > timeout.
		advanceTo(t.When + 1 + time.Duration(Live.real.chance.Intn(999)))
		t.FireAlone()
		Settle()
	}
	advanceTo(end)
}

func advanceTo(when time.Duration) {
	if when > Live.Now {
		Live.Now = when
	}
}

// FireLongTimers fires the awaited timers that last over an hour, and returns their names.
func FireLongTimers() (fired []string) {
	for _, t := range Timers() {
		if t.Length > LongestTimer && t.isActive && t.IsAwaited() && !IsVoid() {
			fired = append(Without(fired, t.String()), t.String())
			t.FireAlone()
			Settle()
		}
	}
	return fired
}

// Outlook describes the timers that would let a goroutine run. The others need no request at their
// time, since PassUntil fires them before anything can notice.
type Outlook struct {
	HasNext bool
	Next    time.Duration // since BeginRealTime
	Longest time.Duration // of those that last at most an hour
}

// TakeOutlook needs real time.
func TakeOutlook() (o Outlook) {
	for _, t := range Live.timers {
		when := t.When - Live.real.begin
		isNext, isLongest := !o.HasNext || when < o.Next, t.Length > o.Longest
		if isLongest = isLongest && t.Length <= LongestTimer; !isNext && !isLongest || !t.IsAwaited() {
			continue
		}
		if isNext {
			o.HasNext, o.Next = true, when
		}
		if isLongest {
			o.Longest = t.Length
		}
	}
	return o
}

// longestWaiting serves goroutines in the order in which they came, so that none starves.
func longestWaiting(isMeant func(*Goroutine) bool) (best *Goroutine) {
	for _, g := range Live.all {
		if (best == nil || g.ticket < best.ticket) && isMeant(g) {
			best = g
		}
	}
	return best
}

func (l *Life) nextTicket() int {
	l.tickets++
	return l.tickets
}

// isTooBusy voids a run that would take the processor without end, or all the memory.
func isTooBusy(g *Goroutine, turns int) bool {
	switch {
	case Live.real == nil:
		return false
	case turns >= Live.turnsMax || Live.loopTurns > loopTurnsMax:
		Bound(g.Where() + " runs again and again without waiting, which real time cannot follow")
	case len(Live.all) > goroutinesMax:
		Bound(fmt.Sprintf("more than %d goroutines pile up", goroutinesMax))
	default:
		return false
	}
	return true
}
