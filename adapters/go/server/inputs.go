// An input is an event that needs no message. The node offers its inputs in each answer.

package server

import (
	"fmt"
	"strings"

	"scrutineer/choice"
	"scrutineer/clock"
	"scrutineer/datastore"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/nodeview"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/step"
)

// written counts a client's writes to a leader, which gets only a few in each term.
type written struct {
	term  string
	count int
}

// value returns the value of the latest write: in term 3, w3a to w3z, then w3a1 and so on.
func (w written) value() string {
	const letters = 26
	text := fmt.Sprintf("w%s%c", w.term, 'a'+(w.count-1)%letters)
	if w.count > letters {
		text += fmt.Sprint((w.count - 1) / letters)
	}
	return text
}

var writes = &program.Site{Where: "the client's write"}

// inputs returns the members `inputs` and `due` of an answer.
func (s *server) inputs(v nodeview.View, dueTimers int) (inputs, due []string) {
	if inputs, due = ownInputs(v, dueTimers); s.takesWrite(v) {
		inputs = append(inputs, "write")
	}
	return inputs, due
}

// ownInputs is like inputs, without a client's write.
func ownInputs(v nodeview.View, dueTimers int) (inputs, due []string) {
	pending := clock.Pending{Leads: v.Leads(),
		DueTimers: step.NumberedInputs("wake", choice.DueTimer.Inputs(dueTimers)),
		Resumes:   step.NumberedInputs("resume", len(sched.Preempted())),
		Draws:     step.NumberedInputs("jitter", sched.DrawValues())}
	pending.Optional, pending.Picks = datastore.AwaitedInputs()
	for _, ending := range []network.Ending{network.Fail, network.Expire} {
		if ending.Calls() != nil {
			pending.Optional = append(pending.Optional, string(ending))
		}
	}
	if network.HasPostponed() { // Each step sends these messages, and this input does nothing else.
		pending.Draws = append(pending.Draws, "send")
	}
	return clock.Current().Offer(pending)
}

func (s *server) takesWrite(v nodeview.View) bool {
	return live.Write != nil && v.Leads() && live.writtenIn(v.Term) < s.options.MaxWrites
}

func (l *incarnation) writtenIn(term string) int {
	if l.written.term != term {
		return 0
	}
	return l.written.count
}

func (l *incarnation) take(input string) {
	if strings.HasPrefix(input, "(call ") {
		l.callOperation(input)
		return
	}
	switch kind, index := step.SplitInput(input); kind {
	case "timeout", "heartbeat":
		clock.Current().PassTime(beginTimeout())
	case string(network.Fail):
		network.Fail.Apply()
	case string(network.Expire):
		network.Expire.Apply()
		clock.Current().AfterExpiry(beginTimeout)
	case "wake":
		if index < len(l.due) {
			l.due[index].Fire()
		}
	case "resume":
		if all := sched.Preempted(); index < len(all) {
			all[index].Resume()
		}
	case "jitter":
		sched.CompleteDraw(index)
	case "write":
		term := l.view().Term
		l.written = written{term, l.writtenIn(term) + 1}
		value := l.written.value()
		sched.Spawn(writes, func() { l.Write(value) })
	}
}

// A timeout remembers how the node looked before time began to pass.
type timeout struct {
	view      string
	preempted int
	open      []*network.OpenCall
}

func beginTimeout() clock.Node {
	return &timeout{live.liveView().Text, len(sched.Preempted()), network.OpenCalls()}
}

// React ends the step at a preemption, a new message, a reply to a client or a new view. Repeating
// an open call does not count, or a short timer could keep all longer ones from ever firing.
func (t *timeout) React() bool {
	hasRun := sched.Settle()
	return len(sched.Preempted()) != t.preempted || step.Current.Choices.Stalls ||
		len(network.Replies()) > 0 ||
		hasRun && (node.IsOver() || network.HasSentBeyond(t.open) || live.liveView().Text != t.view)
}

func (*timeout) HasSent() bool             { return network.HasOutput() }
func (*timeout) Deadlines() []*clock.Timer { return network.Deadlines() }
