// This file runs the node's code for one request.

package server

import (
	"time"

	"scrutineer/clock"
	"scrutineer/console"
	"scrutineer/crash"
	"scrutineer/datastore"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/nodeview"
	"scrutineer/random"
	"scrutineer/sched"
	"scrutineer/step"
	"scrutineer/trail"
)

// An incarnation holds what the server knows of the node from one start to its crash.
type incarnation struct {
	Node
	crash.Storage
	start     *request
	hash      uint64 // The hash covers all requests so far, including the present one.
	hasBegun  bool   // The clock's FirstEvent has come.
	begunAt   time.Duration
	starter   *sched.Goroutine // This goroutine runs the adapter's start, and is nil afterwards.
	written   written
	changes   nodeview.Changes
	isTrial   bool           // The method stepWithTrial explains trials.
	due       []*clock.Timer // These timers were due when the step began.
	running   map[string]int // This counts the calls of each operation that have not returned.
	stopError string

	hasEntered bool // The node leads until its next request; see work.go.
	wasStandby bool // When the step began, the node did not lead, and nothing was preempted.
}

var live = &incarnation{}

// LoadDisk implements sim.Host.Load.
func LoadDisk(into any) bool { return live.Load(into) }

// view returns what the properties see. It may lack an unfinished change, which liveView has.
func (l *incarnation) view() nodeview.View { return l.changes.Shown(l.liveView()) }

func (l *incarnation) liveView() nodeview.View { return nodeview.Read(l.source()) }

// ViewAndDisk must not end the incarnation, because the node may be in the middle of a change.
func (l *incarnation) ViewAndDisk() string {
	if l.View == nil {
		return ""
	}
	defer func(before *node.Refusal) { node.Current.Refusal = before }(node.Current.Refusal)
	return l.liveView().Text + string(l.OfAdapter())
}

func (l *incarnation) TakesCalls() bool {
	return network.TakesCalls() || l.Write != nil || l.takesClients()
}

func restart(r *request) {
	sched.Restart()
	node.Index = r.node
	clock.Skip(r.startTime)
	random.Restart()
	network.Restart()
	datastore.Restart()
	live = &incarnation{start: r, Storage: crash.Mount(r.disk), running: map[string]int{}}
	node.Current.Observer = live
}

// A detail says how much a step has to record.
type detail int

const (
	forReplay detail = iota // Only the resulting state matters.
	forAnswer
	forTrace // The answer also has the trail.
)

func (s *server) detailOf(r *request) detail {
	if r.Replay {
		return forReplay
	} else if s.explains {
		return forTrace
	}
	return forAnswer
}

func beginStep(options step.Options, takenTokens []int) {
	sched.BeginStep(options)
	random.BeginStep(takenTokens)
	network.BeginStep()
	live.changes.BeginStep()
	live.beginWorkStep()
	live.ForgetPoints()
}

func endStep(duplicatesMax int) {
	sched.EndStep(duplicatesMax)
	live.changes.EndStep()
}

// apply lets the live node take a step. If the request is a call, it returns the handler.
func (s *server) apply(r *request, level detail) (handler *sched.Goroutine) {
	if r.Type == "start" {
		restart(r)
	}
	l, isDebugged := live, r.Debug > 0 && level != forReplay
	if isDebugged {
		defer sched.Debug(r.Debug == 1)()
	}
	l.hash = mixed(r.after(l.hash), uint64(r.variant.Group)<<32|uint64(r.variant.Number))
	begins := !l.hasBegun && r.is(clock.Current().FirstEvent())
	options := step.Options{IsStart: begins, Variant: r.variant, Fault: r.Fail, FaultAt: r.At}
	if level == forReplay {
		options.SkipsChoices = r.Choice == 0
	} else {
		options.IsReported, options.OnCrashPoint = true, l.NotePoint
	}
	if beginStep(options, r.Taken); node.IsOver() || !l.hasBegun && !begins {
		return nil
	} else if r.Type == "tick" {
		datastore.FitMemory(l.tick())
		s.refuseInertCluster()
		return nil
	} else if !begins {
		l.prepareStep()
	}
	isWatched := r.Type != "start" || r.Choice > 0 // The usual start needs no trail.
	beginTrail(level == forTrace || isDebugged, level == forTrace && isWatched)
	handler = s.runEvent(r)
	if s.endTrail(); level == forTrace && !isWatched {
		level = forAnswer
	}
	if begins && l.start.disk == nil && s.needsProbe() {
		if s.probeCluster(); r != l.start {
			s.apply(l.start, forReplay)
		}
		return s.apply(r, level)
	}
	return handler
}

func beginTrail(showsLogs, isWatched bool) {
	if console.SetVerbose(showsLogs); isWatched {
		trail.Watch(nodeview.Watcher(live.source()))
	}
}

func (s *server) endTrail() {
	if console.SetVerbose(false); trail.Watching {
		trail.Unwatch()
	} else if step.Current.Failure != "" && s.explains {
		trail.Summarise(step.Current.Failure)
	}
}

func (s *server) runEvent(r *request) (handler *sched.Goroutine) {
	switch {
	case !live.hasBegun:
		s.begin(func() { step.Current.Choices.Stalls = true })
	case r.isOperation():
		live.beginOperation(r)
	case r.Src == network.StoreName:
		datastore.NoteServed(r.Call, r.Caller == "served")
		datastore.Deliver(r.Call, r.Body, r.Age)
	case r.Type == "deliver":
		handler = network.Deliver(r.node, r.message)
	case datastore.TakeInput(r.Name):
	case r.signal() != "":
		sched.Raise(r.signal())
	default:
		live.take(r.Name)
		s.refuseInertCluster()
	}
	sched.Settle()
	crash.EndStep()
	datastore.FitMemory(0)
	endStep(node.Count - 1)
	return handler
}

// prepareStep is called before any code runs, except in the start.
func (l *incarnation) prepareStep() {
	network.SendPostponed()
	cacheKey := l.hash
	if step.Current.Options.IsReported || l.start.hash == 0 {
		cacheKey = 0
	}
	survey := clock.Current().Survey(cacheKey)
	if l.due = survey.Due; l.isTrial {
		survey.MakeYoungest()
	} else {
		survey.Blur()
	}
}

// tick moves the clock. A draw takes no time, and a pause at the draw would add to the pause at the
// timer that it sets. So each open draw first takes its greatest value.
func (l *incarnation) tick() (passed time.Duration) {
	const drawsMax = 100 // The code may draw again until it accepts the value.
	if sched.DrawValues() > 0 {
		l.prepareStep()
		for k := 0; k < drawsMax && sched.DrawValues() > 0 && !node.IsOver(); k++ {
			sched.CompleteDraw(sched.DrawValues() - 1)
			sched.Settle()
		}
		crash.EndStep()
		l.ForgetPoints()
		network.Postpone()
	}
	passed = clock.Current().Tick()
	sched.Outside(sched.SkipIdleRounds)
	return passed
}
