// In real time, timers, random numbers and the order of goroutines are as on a real machine.
//
// A search fixes all three, so that its states repeat. That can keep a correct cluster from ever
// electing a leader, so only a run in real time may claim that no leader comes. If the runtime has
// to cut any behaviour there, the run is void.
//
// A node stays in real time until it restarts, and never returns to an earlier state. So the server
// keeps no history of these requests, and dumps no states.

package server

import (
	"strconv"
	"time"

	"scrutineer/clock"
	"scrutineer/crash"
	"scrutineer/jsonbuf"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/nodeview"
	"scrutineer/random"
	"scrutineer/sched"
	"scrutineer/step"
)

type realTimeRun struct {
	server *server
	timers clock.RealTime
	bounds []string // These bounds have made the run void. Each later answer repeats them.
}

func (s *server) beginRealTime(r *request) []byte {
	source := random.NewSource(r.seed())
	timers, err := clock.Current().NewRealTime(source)
	if err != nil {
		return append(jsonbuf.Member([]byte("{"), "unsupported", err.Error()), '}')
	}
	s.goBack()
	run := &realTimeRun{server: s, timers: timers}
	if beginStep(step.Options{SkipsChoices: true}, nil); !node.IsOver() {
		s.respond, live.written = run.answer, written{}
		timers.Begin()
		sched.ScheduleFairly(source)
		random.Sample(source)
		network.UseOwnCache()
		network.EnforceContexts()
		sched.Settle()
		run.takeStep(r)
	}
	return append(run.report(), '}')
}

func (run *realTimeRun) answer(r *request) []byte {
	fired := []string{}
	beginStep(step.Options{SkipsChoices: true}, nil)
	if step.Current.Bounds = run.bounds; !step.IsVoid() {
		fired = append(fired, run.takeStep(r)...)
	}
	text := run.report()
	if r.Type == "long_timers" {
		text = jsonbuf.Member(append(text, ','), "fired", fired)
	}
	return append(text, '}')
}

func (run *realTimeRun) takeStep(r *request) (fired []string) {
	elapsed := clock.Current().SharedTime()
	if r.Now != nil {
		elapsed = time.Duration(*r.Now) * time.Microsecond
	}
	switch run.timers.PassUntil(elapsed, sched.Settle); {
	case step.IsVoid():
	case r.Type == "deliver":
		network.Deliver(r.node, r.message)
	case r.isOperation():
		live.beginOperation(r)
	case r.Type == "long_timers":
		fired = run.timers.FireLongTimers(sched.Settle)
	case r.Name == "write" && live.Write != nil:
		live.take(r.Name)
	case r.refusedPeer() != "":
		network.FailCallsTo(r.refusedPeer())
	}
	sched.Settle()
	crash.EndStep()
	endStep(0)
	return fired
}

// report returns an answer without its closing bracket.
func (run *realTimeRun) report() []byte {
	var v nodeview.View
	var saved []byte
	if node.Current.Exit != "" {
		saved = live.AfterExit()
	} else if !node.IsOver() {
		v = live.view()
	}
	text := []byte("{")
	switch {
	case isRefused():
		text = appendRefusal(text)
	case node.Current.Panic != "":
		text = jsonbuf.Member(text, "panic", node.Current.Panic+node.Current.Advice)
	case node.Current.Exit != "":
		text = append(append(jsonbuf.Member(text, "exit", node.Current.Exit), `,"disk":`...), saved...)
	default:
		text = append(append(append(text, `"view":`...), v.Text...), `,"inputs":[`...)
		if run.server.takesWrite(v) {
			text = append(text, `"write"`...)
		}
		text = appendOutlook(appendClients(append(text, ']')), run.timers.Outlook())
	}
	if run.bounds = step.Current.Bounds; len(run.bounds) > 0 {
		return appendBounds(text, run.bounds)
	}
	return network.AppendReplies(network.AppendSent(text, network.Sent()), network.Replies())
}

func appendOutlook(text []byte, o clock.Outlook) []byte {
	add := func(name string, length time.Duration) {
		microseconds := int64((length + time.Microsecond - 1) / time.Microsecond)
		text = strconv.AppendInt(jsonbuf.Key(append(text, ','), name), microseconds, 10)
	}
	if o.Timer != nil && !step.IsVoid() {
		add("next", o.Next)
	}
	if o.Longest > 0 {
		add("longest", o.Longest)
	}
	return text
}
