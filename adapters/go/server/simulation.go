// In a simulation, a node only runs forward from its start, so the server keeps no history and
// dumps no states. The seed of each request decides all that is random in its step.

package server

import (
	"bytes"
	"math/rand"

	"scrutineer/clock"
	"scrutineer/crash"
	"scrutineer/datastore"
	"scrutineer/jsonbuf"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/nodeview"
	"scrutineer/random"
	"scrutineer/sched"
	"scrutineer/step"
	"scrutineer/trail"
)

// skipped is the answer to a request for a timer or a thread that the node does not have.
const skipped = `{"skipped":true}`

// A simulation lasts for one incarnation.
type simulation struct {
	server     *server
	timing     timing
	source     *rand.Rand
	preemption sched.Preemption // The present step may take this preemption.
	view       string           // Scrutineer has last received this view.
}

func (s *server) newSimulation(start *request) *simulation {
	restart(start)
	node.Current.IsSimulated = true
	source := random.NewSource(start.seed())
	sched.ScheduleRandomly(source)
	random.Sample(source)
	network.UseOwnCache()
	return &simulation{server: s, timing: newTiming(source), source: source}
}

func (m *simulation) answer(r *request) []byte {
	if r.Type == "timer" && !m.timing.findTimer(r.Timer) ||
		r.Type == "resume" && sched.PreemptedAs(r.Thread) == nil {
		return []byte(skipped)
	}
	m.takeStep(r)
	// Each member comes with a comma before it, so the bracket replaces the first one.
	text := m.appendMembers(m.server.text[:0], r)
	if len(text) == 0 {
		text = append(text, ',')
	}
	text[0] = '{'
	m.server.text = append(text, '}')
	return m.server.text
}

func (m *simulation) takeStep(r *request) {
	if r.Debug > 0 {
		defer sched.Debug(r.Debug == 1)()
	}
	if r.Seed != nil {
		random.SeedSource(m.source, *r.Seed)
	}
	s, begins := m.server, !live.hasBegun && r.is(clock.Current().FirstEvent())
	options := step.Options{IsStart: begins, SkipsChoices: true, Fault: r.Fail, FaultAt: r.At}
	if r.MayCrash {
		options.OnCrashPoint = live.NotePoint
	}
	bounds := step.Current.Bounds // A void run stays void.
	beginStep(options, nil)
	step.Current.Bounds, m.preemption = bounds, sched.Preemption{}
	if step.IsVoid() || !live.hasBegun && !begins {
		return
	} else if m.timing.passTime(r); r.Type == "tick" {
		return
	}
	isWatched := r.Type != "start" || r.Preempt > 0 && s.options.PreemptsStart
	beginTrail(s.explains || r.Debug > 0, s.explains && isWatched)
	if begins {
		s.begin(func() { m.planPreemption(r) })
	} else if r.Type != "wait" {
		m.planPreemption(r)
		m.runEvent(r)
	}
	if !node.IsOver() && network.WatchIdleConnections() {
		sched.Settle()
	}
	crash.EndStep()
	endStep(0)
	s.endTrail()
}

func (m *simulation) planPreemption(r *request) {
	if r.Preempt == 0 {
		return
	}
	saved := live.OfAdapter()
	isUnchanged := func() bool {
		// The adapter may fail to read a node that is in the middle of a change.
		defer func(before *node.Refusal) { node.Current.Refusal = before }(node.Current.Refusal)
		return live.liveView().Text == m.view && bytes.Equal(live.OfAdapter(), saved)
	}
	m.preemption = sched.Preemption{Pick: r.Preempt, OneIn: r.OneIn, Seed: uint64(r.seed()),
		OthersFirst: r.OthersFirst, IsUnchanged: isUnchanged}
	sched.Plan(&m.preemption)
}

func (m *simulation) runEvent(r *request) {
	switch {
	case r.Type == "resume":
		for sched.PreemptedAs(r.Thread) != nil {
			sched.PreemptedAs(r.Thread).Resume()
		}
	case r.Type == "timer" || r.Type == "long_timers":
		m.timing.fire(r)
	case r.isOperation():
		live.beginOperation(r)
	case r.Type == "socket":
		network.DeliverToSocket(r.Socket, r.Event, r.Data)
	case r.Src == network.StoreName:
		datastore.Deliver(r.Call, r.Body, r.Age)
	case r.Type == "deliver":
		network.Deliver(r.node, network.Incoming(r.Body, r.ID, r.ReplyTo))
	case datastore.TakeInput(r.Name):
	case r.signal() != "":
		sched.Raise(r.signal())
	default:
		live.take(r.Name)
	}
	sched.Settle()
}

// readNode returns the view, and the disk if the answer needs it. That may end in a refusal.
func readNode(r *request) (v nodeview.View, saved []byte) {
	if live.hasBegun {
		live.requireNode()
	}
	if node.Current.Exit != "" {
		saved = live.AfterExit()
	} else if !node.IsOver() {
		if v = live.view(); r.MayCrash {
			saved = live.AfterCrash()
		}
	}
	node.MarkIf(clock.Current().CheckShown("", saved))
	return v, saved
}

func (m *simulation) appendMembers(text []byte, r *request) []byte {
	switch v, saved := readNode(r); {
	case isRefused():
		return appendRefusal(append(text, ','))
	case node.Current.Panic != "":
		text = jsonbuf.Member(append(text, ','), "panic", node.Current.Panic+node.Current.Advice)
	case node.Current.Exit != "":
		text = m.appendEffects(jsonbuf.Member(append(text, ','), "exit", node.Current.Exit), saved)
	default:
		text = m.appendEffects(m.appendNode(text, v), saved)
		text = live.changes.BallotAtSend().AppendAtSend(text, v.Ballot)
	}
	if text = m.timing.appendTimes(text, r); r.Fail != "" {
		text = appendFaults(text, &step.Current)
	}
	if text = jsonbuf.Positive(text, "preempted", m.preemption.Thread); m.server.explains {
		text = appendNotes(text, trail.Current())
	}
	return appendBounds(appendFailedSQL(text, &step.Current), step.Current.Bounds)
}

func (m *simulation) appendNode(text []byte, v nodeview.View) []byte {
	if v.Text != m.view {
		text, m.view = append(append(text, `,"view":`...), v.Text...), v.Text
	}
	if spins := sched.Spinning(); spins != nil {
		text = jsonbuf.Member(append(text, ','), "spins", spins)
	}
	inputs, due := m.timing.inputs(v)
	if live.Write != nil && m.server.options.MaxWrites > 0 && v.Leads() {
		inputs = append(inputs, "write")
	}
	text = appendNames(appendNames(text, "inputs", inputs), "due", due)
	text = appendNames(text, "operations", live.operationNames())
	if live.stopError != "" {
		text, live.stopError = jsonbuf.Member(append(text, ','), "stop_error", live.stopError), ""
	}
	text = live.appendWork(appendNames(text, "running", live.runningOperations()))
	return appendNames(appendClients(text), "signals", sched.AwaitedSignals())
}

func (m *simulation) appendEffects(text, saved []byte) []byte {
	text = network.AppendSockets(network.AppendReplies(text, network.Replies()))
	if text = network.AppendSent(text, network.Sent()); network.GivenUp() != nil {
		text = jsonbuf.Member(append(text, ','), "gave_up", network.GivenUp())
	}
	if saved != nil {
		crashes := crash.Step{Points: live.Points(), Sent: len(network.Sent()), Disk: saved,
			Replied: len(network.Replies()), Explains: m.server.explains}
		// A simulation tries only some crashes anyway, so it loses nothing if the points are cut.
		text, _ = crashes.AppendTo(append(append(text, `,"disk":`...), saved...))
	}
	return text
}
