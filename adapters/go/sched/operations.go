// An operation is anything by which goroutines affect each other. In code without a data race, what
// runs between two operations concerns no other goroutine. So it is enough to stop a goroutine just
// before each one. The preemptions in this file stall the whole node; see package choice.

package sched

import (
	"scrutineer/choice"
	"scrutineer/clock"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/step"
	"scrutineer/trail"
)

// Races is called before a statement with `count` operations that never wait, such as atomic
// accesses. The first argument is the statement's call of At. `what` names the operation and its
// line, as in "close at node.go:4".
func Races(_ bool, what string, count int) bool {
	g := me
	if g.loop.races++; !mayStop() && !g.hasJustLocked {
		return true
	}
	operation{g: g, what: what, namesLine: true, isOwnChoice: true}.begin()
	if count > 1 && len(g.locks) == 0 {
		MeetFixed(choice.Unstoppable)
	}
	return true
}

// mayStop is a quick test of whether the step can still preempt a goroutine.
func mayStop() bool {
	return !step.Current.Options.SkipsChoices || step.Current.Choices.Stalls || live.plan != nil
}

// Deferring is called with 1 before a deferred call and with -1 after it, if the function's results
// have no names. The state lacks these results, so the goroutine must not stop in that call.
func Deferring(change int) { me.deferring += change }

// Printing is called with 1 and -1 around the formatting of a line that only a trace shows. That
// may call the user's methods, and yet the step must have the same choices as in the search.
func Printing(change int) { me.printing += change }

// An operation is the one that a goroutine is about to begin.
type operation struct {
	g           *Goroutine
	what        string
	namesLine   bool // The text in `what` includes the line of the source.
	isOwnChoice bool // The rules of preemptions.go offer nothing before this operation.
	wouldWait   bool
}

func (o operation) begin() {
	switch {
	case o.g == outside || o.g == loader || o.g.printing != 0 || live.isEnding:
	case live.plan != nil:
		live.plan.before(o)
	default:
		o.mayPreempt()
	}
}

// mayPreempt stops the goroutine if the node is stalled. If the step cannot end here, a new stall
// turns into a yield. A wait could end the step anyway, so it needs no consistent view.
func (o operation) mayPreempt() {
	wasStalled := step.Current.Choices.Stalls
	switch {
	case !o.offerStall():
	case o.isStateComplete() && (o.wouldWait || o.isViewConsistent()):
		o.stop()
	case !wasStalled:
		step.Current.Choices.Stalls = false
		o.yield()
	}
}

// offerStall offers the preemptions before the operation, and reports whether a stall applies here.
func (o operation) offerStall() (isStalled bool) {
	// A stop just after a lock shows nothing that a stop before that lock does not.
	followsLock := o.g.hasJustLocked
	if o.g.hasJustLocked = false; followsLock || o.g.Hurries {
		return false
	}
	if !step.Current.Choices.Stalls && !step.Current.Options.SkipsChoices {
		o.offer()
	}
	return step.Current.Choices.Stalls
}

func (o operation) offer() {
	g, canOthersRun := o.g, false
	for _, other := range live.all {
		canOthersRun = canOthersRun || other != g && canRun(other)
	}
	if step.IsStart() {
		o.offerInStart(canOthersRun)
	} else if o.isOwnChoice && (!g.isFresh || g.hasTouched) && !g.isAlone() {
		g.choose(choice.Operation, 2)
	} else if canOthersRun {
		g.choose(choice.Stall, 2)
	}
}

// offerInStart only offers to yield. If a goroutine stayed behind after a start, the view could
// show a node that has not yet read its disk. The adapter's own goroutine never yields, because it
// may still have to connect the node.
func (o operation) offerInStart(canOthersRun bool) {
	isUsers := o.g.origin.IsInSource()
	if canOthersRun || isUsers && !o.g.isAlone() {
		MeetFixed(choice.Start)
	}
	if canOthersRun && isUsers && o.g.choose(choice.StartOrder, 2) == 1 {
		o.yield()
	}
}

// isStateComplete reports whether a dump would show all that the goroutine knows. It would miss the
// variables of a package that is not rewritten, which may also hold a real lock.
func (o operation) isStateComplete() bool {
	if o.g.deferring > 0 || program.IsCalledBack() {
		MeetFixed(choice.Unstoppable)
		return false
	}
	return true
}

// isViewConsistent reports whether the goroutine has finished its changes to the view.
func (o operation) isViewConsistent() bool {
	if o.g.isHalfDone() {
		return false
	} else if live.seen.isUnguarded && o.isOwnChoice && !o.wouldWait {
		MeetFixed(choice.HalfDone)
		return false
	}
	return true
}

// stop preempts the goroutine until a later step resumes it.
func (o operation) stop() {
	o.g.stoppedBefore = o.what
	o.g.preempt(o.describePreemption())
	Park(nil)
	o.g.stoppedBefore = ""
}

// yield is a preemption that ends within its step: the goroutine goes on once all others wait.
func (o operation) yield() {
	if !program.IsCalledBack() {
		trail.Say(o.describePreemption())
		live.yielder = o.g
		Park(nil)
	}
}

func (o operation) describePreemption() string {
	text := o.g.name() + " is preempted before the " + o.what
	if !o.namesLine {
		text += " at " + o.g.Where()
	}
	return text
}

// isAlone reports whether nothing else could happen at the node while the goroutine is preempted.
func (g *Goroutine) isAlone() bool {
	if clock.Current().MayOvertake() || node.Current.TakesCalls() || len(live.listeners) > 0 {
		return false
	}
	for _, other := range live.all {
		if other != g && (!other.mayBeDead() || other.on == &inputs) {
			return false
		}
		for _, one := range other.cases {
			if one.channel != nil && one.channel.owner != nil {
				return false
			}
		}
	}
	return true
}

// beforeSelect may preempt the goroutine before any use of channels.
func (g *Goroutine) beforeSelect(cases []*Case, hasDefault bool) {
	if !mayStop() {
		return
	}
	g.pending = append(g.pending[:0], cases...)
	defer func() { g.pending = g.pending[:0] }()
	wouldWait, contexts, others := !hasDefault, 0, 0
	for _, one := range cases {
		if c := one.channel; one.isSend {
			beforeLockOrSend("send")
			return
		} else if c != nil && c.owner != nil {
			contexts++
		} else if c != nil && c.timer == nil {
			others++
		}
		wouldWait = wouldWait && !one.isReady()
	}
	// No code can see whether a goroutine has begun to wait only for timers and for one context.
	if !wouldWait || others > 0 || contexts > 1 {
		operation{g: g, what: "receive", isOwnChoice: true, wouldWait: wouldWait}.begin()
	}
}
