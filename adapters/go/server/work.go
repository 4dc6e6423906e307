// Only a leader may run the functions that sim.Node names in Work.
//
// Without a term, a node leads while a goroutine is inside one of them. A call may begin and end
// within one step, so the node then leads until its next request. With ticks, that request may come
// only after a release has let a rival win. So there the step ends inside the function instead,
// unless the flag shows the leader anyway.
//
// With a term, a deposed leader may rightly still be inside, so only an entry is judged.

package server

import (
	"context"

	"scrutineer/datastore"
	"scrutineer/hook"
	"scrutineer/jsonbuf"
	"scrutineer/nodeview"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/state"
	"scrutineer/trail"
)

const enteredRoot = "(has entered the work)"

func init() {
	hook.OnWork = func(name string) { live.enterWork(name) }
	hook.OnFlag = func() { live.noteFlag() }
}

// source returns the adapter's View, with the role that the work implies.
func (l *incarnation) source() func() jsonbuf.Object {
	if l.View == nil || l.Work == nil && !l.hasEntered {
		return l.View
	}
	return l.viewWithWork
}

func (l *incarnation) viewWithWork() jsonbuf.Object {
	own := l.View()
	if _, hasTerm := own["term"]; hasTerm && !datastore.IsInUse() {
		return own
	}
	all := jsonbuf.Object{"role": false}
	for name, value := range own {
		all[name] = value
	}
	if l.hasEntered || isInsideWork() {
		all["role"] = true
	}
	return all
}

func isInsideWork() bool {
	for _, g := range sched.Goroutines() {
		if g.Works > 0 {
			return true
		}
	}
	return false
}

// appendWork lets a simulation see a leader that does not do its work.
func (l *incarnation) appendWork(text []byte) []byte {
	if hook.HasEnteredWork {
		text, hook.HasEnteredWork = append(text, `,"enters_work":true`...), false
	}
	if l.Work != nil && isInsideWork() {
		text = append(text, `,"works":true`...)
	}
	return text
}

// beginWorkStep is called before each event.
func (l *incarnation) beginWorkStep() {
	if l.hasEntered {
		l.hasEntered = false
		state.DropRoot(enteredRoot)
	}
	l.wasStandby = l.Work != nil && !datastore.IsInUse() && len(sched.Preempted()) == 0 &&
		!nodeview.Peek(l.View).Leads()
}

func (l *incarnation) leadUntilNextRequest() {
	if !l.hasEntered {
		l.hasEntered = true
		state.AddRoot(enteredRoot, &l.hasEntered)
	}
}

// peekInStep returns no text if the adapter's View cannot run now. A dependency that has called the
// user's code may hold a real lock that the view needs.
func (l *incarnation) peekInStep() nodeview.View {
	if l.View == nil || program.IsCalledBack() {
		return nodeview.View{}
	}
	return nodeview.Peek(l.View)
}

// noteFlag lets a role count that begins and ends within one step.
func (l *incarnation) noteFlag() {
	if !l.hasEntered && l.peekInStep().Leads() {
		l.leadUntilNextRequest()
	}
}

func (l *incarnation) enterWork(name string) {
	fact := "enters " + name + "()"
	if trail.Watching {
		hook.NoteChange(fact)
	}
	if program.Build.HasWholeClients {
		l.leadUntilNextRequest()
		return
	}
	switch own := l.peekInStep(); {
	case own.Leads() || own.Text == "":
	case datastore.IsInUse():
		datastore.AwaitInput(context.Background(), true, []string{"work"})
	case own.Term == "":
		l.leadUntilNextRequest()
	case l.wasStandby:
		sched.Abort("a node that does not lead " + fact)
	}
}
