// A simulation among peers or of whole clients has real timers. Beside any other store it has the
// ticks of a search.

package server

import (
	"math/rand"
	"strconv"
	"time"

	"scrutineer/clock"
	"scrutineer/datastore"
	"scrutineer/jsonbuf"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/nodeview"
	"scrutineer/sched"
	"scrutineer/step"
)

// A timing has all that differs between the two.
type timing interface {
	// findTimer is called before the request `timer`, and reports whether the node has that timer.
	findTimer(key int) bool
	// passTime is called before the event of each step.
	passTime(r *request)
	// fire handles the requests `timer` and `long_timers`.
	fire(r *request)
	// inputs returns the members `inputs` and `due`, without a client's write.
	inputs(v nodeview.View) (inputs, due []string)
	// appendTimes adds the members about the clock and the timers to an answer.
	appendTimes(text []byte, r *request) []byte
}

func newTiming(source *rand.Rand) timing {
	if timers := clock.Current().Simulate(source); timers != nil {
		network.NumberCalls()
		return &realTiming{timers: timers}
	}
	network.RefuseEarlyCalls()
	return tickTiming{}
}

type realTiming struct {
	timers clock.RealTimers
	found  *clock.Timer
	fired  []string // The present step has fired these long timers.
}

func (t *realTiming) findTimer(key int) bool {
	t.found = t.timers.Find(key)
	return t.found != nil
}

func (t *realTiming) passTime(r *request) {
	if r.Now != nil {
		t.timers.Advance(time.Duration(*r.Now) * time.Microsecond)
	}
}

func (t *realTiming) fire(r *request) {
	if r.Type == "timer" {
		t.timers.Fire(t.found)
	} else {
		t.fired = t.timers.FireLongTimers(sched.Settle)
	}
}

func (*realTiming) inputs(nodeview.View) (inputs, _ []string) {
	if !live.hasBegun {
		return []string{clock.Current().FirstEvent()}, nil
	}
	inputs, _ = datastore.AwaitedInputs()
	return inputs, nil
}

func (t *realTiming) appendTimes(text []byte, r *request) []byte {
	if now := clock.SinceEpoch().Microseconds(); r.Now == nil || now > *r.Now {
		text = jsonbuf.Positive(text, "now", now)
	}
	if r.Type == "long_timers" {
		text, t.fired = jsonbuf.Strings(append(text, `,"fired":`...), t.fired), nil
	}
	if o := t.timers.Outlook(); o.Timer != nil && !step.IsVoid() {
		text = jsonbuf.Positive(appendOutlook(text, o), "timer", o.Timer.Key())
	}
	return text
}

func appendOutlook(text []byte, o clock.Outlook) []byte {
	add := func(name string, length time.Duration) {
		microseconds := int64((length + time.Microsecond - 1) / time.Microsecond)
		text = strconv.AppendInt(jsonbuf.Key(append(text, ','), name), microseconds, 10)
	}
	if add("next", o.Next); o.Longest > 0 {
		add("longest", o.Longest)
	}
	return text
}

type tickTiming struct{}

func (tickTiming) passTime(r *request) {
	if !live.hasBegun && r.Ticks != nil {
		clock.Skip(time.Duration(*r.Ticks) * datastore.Tick())
		node.Current.SharesClock = true
	}
	if r.Type == "tick" {
		live.tick()
	} else if r.Type != "wait" {
		live.prepareStep()
	}
}

func (tickTiming) inputs(v nodeview.View) (inputs, due []string) {
	if !live.hasBegun {
		return []string{clock.Current().FirstEvent()}, nil
	}
	return ownInputs(v, len(clock.Current().Survey(0).Due))
}

func (tickTiming) findTimer(int) bool                         { return false }
func (tickTiming) fire(*request)                              {}
func (tickTiming) appendTimes(text []byte, _ *request) []byte { return text }
