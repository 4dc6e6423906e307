// The requests of real time, and `waits`. sched/real_time.go says what real time is.
//
// Only a `start` ends real time, so these requests need no history, and nothing is taken back.

package sim

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"scrutineer/sched"
)

// isForRealTime says whether answerInRealTime takes the request.
func (r *request) isForRealTime() bool {
	return r.Type == "real_time" || sched.IsTimeReal() && r.Type != "start"
}

// isUnique says that the line will hardly come again, so that a cache would only grow by it.
func (r *request) isUnique() bool { return r.Now != nil || r.Type == "real_time" }

func (p *program) waitsAnswer() []byte {
	waits := []string{}
	if p.store == nil && sched.Intrusion == "" {
		if p.goBack(); !sched.Live.IsOver() {
			waits = sched.Waits()
		}
	}
	return append(appendMember([]byte("{"), "waits", waits), '}')
}

func (p *program) answerInRealTime(r *request) []byte {
	if hasTicks() {
		return []byte(`{"unsupported":"a node beside a store has ticks, and no real time"}`)
	} else if sched.Intrusion != "" {
		return p.fullAnswer(r, effects{})
	}
	p.goBack()
	l := live
	l.sent, l.isReplay = nil, true // a replay notes no crash points
	var bounds, fired []string
	if sched.IsTimeReal() {
		bounds = sched.Live.Bounds // a run stays void
	}
	sched.BeginStep(false, sched.Way{})
	if sched.Live.Bounds = bounds; !sched.IsVoid() {
		fired = l.stepInRealTime(r)
	}
	text := p.appendRealTime([]byte("{"))
	if r.Type == "long_timers" {
		text = append(appendMember(text, "fired", append([]string{}, fired...)), ',')
	}
	return closed(text, '}')
}

func (l *life) stepInRealTime(r *request) (fired []string) {
	if r.Type == "real_time" {
		l.beginRealTime(r.Seed)
	}
	elapsed := sched.Elapsed()
	if r.Now != nil {
		elapsed = time.Duration(*r.Now) * time.Microsecond
	}
	switch sched.PassUntil(elapsed); {
	case sched.IsVoid():
	case r.Type == "deliver":
		l.deliver(r.node, r.message)
	case r.Type == "long_timers":
		fired = sched.FireLongTimers()
	case r.Name == "write" && l.Write != nil:
		l.take(r.Name)
	case isRefusal(r.Name):
		l.refuse(r.Name)
	}
	sched.Settle()
	l.endDiskStep()
	sched.EndStep(0)
	return fired
}

func (l *life) beginRealTime(seed int64) {
	sched.BeginRealTime(seed)
	l.written, realBodies = written{}, map[string]*message{}
	for _, c := range append([]*openCall(nil), l.calls...) {
		if c.ended() != nil {
			l.endCall(c, nil)
		} else if c.context != nil {
			sched.Outside(func() { c.goroutine.WakeAt(c.context.Done()) })
		}
	}
	sched.Settle()
}

// appendRealTime ends each member with a comma.
func (p *program) appendRealTime(text []byte) []byte {
	add := func(name string, value any) { text = append(appendMember(text, name, value), ',') }
	var v view
	if !sched.Live.IsOver() {
		v = live.view()
	}
	switch l := sched.Live; {
	case sched.Intrusion != "":
		add("unsupported", sched.Intrusion)
	case l.Unsupported != "":
		add("unsupported", l.Unsupported)
	case l.Panic != "":
		add("panic", l.Panic+l.Advice)
	case l.Exit != "":
		add("exit", l.Exit)
	default:
		text = append(append(append(text, `"view":`...), v.text...), `,"inputs":[`...)
		if p.takesWrite(v) {
			text = append(text, `"write"`...)
		}
		text = appendOutlook(append(text, "],"...), sched.TakeOutlook())
	}
	if len(sched.Live.Bounds) > 0 {
		add("bound", strings.Join(sched.Live.Bounds, "; "))
	} else if len(live.sent) > 0 {
		text = append(text, `"send":[`...)
		for _, one := range live.sent {
			text = fmt.Appendf(text, `{"dest":"%s","body":%s},`, nameOf(one.dest), one.body)
		}
		text = append(closed(text, ']'), ',')
	}
	return text
}

func appendOutlook(text []byte, o sched.Outlook) []byte {
	add := func(name string, length time.Duration) {
		microseconds := int64((length + time.Microsecond - 1) / time.Microsecond)
		text = append(strconv.AppendInt(appendKey(text, name), microseconds, 10), ',')
	}
	if o.HasNext && !sched.IsVoid() {
		add("next", o.Next)
	}
	if o.Longest > 0 {
		add("longest", o.Longest)
	}
	return text
}

func isRefusal(input string) bool { return strings.HasPrefix(input, "(refuse ") }

// refuse takes the input "(refuse n2)", which fails the open calls to that peer.
func (l *life) refuse(input string) {
	peer := strings.TrimSuffix(strings.TrimPrefix(input, "(refuse "), ")")
	for _, c := range append([]*openCall(nil), l.calls...) {
		if nameOf(c.peer) == peer {
			l.endCall(c, nil)
		}
	}
}
