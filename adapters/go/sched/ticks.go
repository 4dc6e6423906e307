// The clock of a node beside a store. It moves in whole ticks, and a tick fires no timer.
//
// The state has each timer and each time stamp as a distance from now, so it repeats in a run of
// any length. ages.go has the stamps.

package sched

import (
	"bytes"
	"fmt"
	"time"
)

// LongestTimer is the length above which a timer never fires.
const LongestTimer = time.Hour

// Tick is the length of a tick; 0 if the node has no store.
var Tick time.Duration

// StoreCall is the call in the adapter that has chosen the Tick.
var StoreCall = "sim.UseStore"

// RequireWholeTicks refuses a duration that would have to be rounded.
func RequireWholeTicks(what string, length time.Duration) {
	if Tick > 0 && length%Tick != 0 {
		Refuse(notWholeTicks(what, length))
	}
}

func notWholeTicks(what string, length time.Duration) string {
	advice := "give " + StoreCall + " a Tick that divides it"
	if length%time.Millisecond != 0 || length < Tick/100 { // no affordable Tick does
		advice = "give the code a length of whole ticks, or use sim.Replace"
	}
	return fmt.Sprintf("%s %v, which is not a whole number of ticks of %v; %s", what, length, Tick,
		advice)
}

// Compared stands around each duration in a comparison, if the adapter uses a store. Code also
// compares durations to check its settings, so an odd one gets only a remark.
func Compared(length time.Duration) time.Duration {
	if Tick == 0 || length%Tick == 0 || length.Abs() > LongestTimer {
		return length
	}
	if text := notWholeTicks(Caller()+" compares", length); me == outside {
		Live.BoundOfView = text
	} else {
		Bound(text)
	}
	return length
}

// A Survey lists what the state has to do with time.
type Survey struct {
	Due     []*Timer // in an order that follows from the state
	Old     []OldStamp
	Refusal string // why the state cannot be written relative to now

	writeBack func() // puts the copy that is being written into its map or interface
}

// TakeSurvey walks the state. It misses the timers that the code has dropped, as the state does.
func TakeSurvey() *Survey {
	surveyor.survey = &Survey{writeBack: func() {}}
	surveyor.everything(nil)
	return surveyor.survey
}

var surveyor = dumper{isQuick: true} // keeps its buffers

// timeLeft does not say for how long a timer is overdue, since due timers fire in any order.
func (d *dumper) timeLeft(t *Timer) string {
	late := Live.Now - t.When
	if t.Length > LongestTimer {
		return "never due"
	} else if late < 0 {
		return "due in " + (-late).String()
	}
	if d.survey != nil && !isAmong(d.survey.Due, t) {
		d.survey.Due = append(d.survey.Due, t)
	}
	if t.repeats {
		return "due, and again in " + (t.Length - late%t.Length).String()
	} else if t.context != nil && late > 0 { // the code can read this deadline
		return "overdue"
	}
	return "due"
}

func isAmong(all []*Timer, t *Timer) bool {
	for _, one := range all {
		if one == t {
			return true
		}
	}
	return false
}

func (d *dumper) lastKey() string {
	before := d.text[:bytes.LastIndex(d.text, []byte(`":`))]
	return "`" + string(before[bytes.LastIndexByte(before, '"')+1:]) + "`"
}
