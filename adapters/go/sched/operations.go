// Preemptions before the operations by which goroutines affect each other.
//
// In code without a data race, what runs between two operations concerns no other goroutine. So it
// is enough to stop a goroutine just before each one. delays.go has the preemptions that stop one
// goroutine before a lock or a send. The ones here stall the node; see package choice.

package sched

import (
	"runtime"
	"strings"

	"scrutineer/choice"
)

// TakesCalls says whether a message or a client may start a goroutine at this node.
var TakesCalls = func() bool { return true }

// Races comes before a statement with an operation that never waits, such as an atomic access. The
// first argument is its At. `count` says how many operations the statement has.
func Races(_ bool, what string, count int) bool {
	g := me
	if g.mayStall(nextOperation{what: what, isOwnChoice: true}); count > 1 && len(g.locks) == 0 {
		meet(choice.Unstoppable)
	}
	return true
}

// Deferring stands around a deferred call, with 1 and then -1, if the results of the function have
// no names. The state lacks such results, so the goroutine must not stop in that call.
func Deferring(change int) { me.deferring += change }

// Printing stands around the formatting of a line that only a trace shows. That may call the user's
// methods, and yet the step must have the same choices as in the search.
func Printing(change int) {
	if !choice.IsOldEdition {
		me.printing += change
	}
}

type nextOperation struct {
	what        string
	isOwnChoice bool // delays.go has no preemption before it
	wouldWait   bool
}

// mayStall comes before each operation.
func (g *Goroutine) mayStall(next nextOperation) {
	if g == outside || g == loader || g.printing > 0 || choice.IsOldEdition || Live.isEnding {
		return
	}
	// To stop just after a lock shows nothing that a stop before that lock does not.
	followsLock := g.hasJustLocked
	if g.hasJustLocked = false; followsLock || g.Hurries || IsTimeReal() {
		return
	}
	wasStalled := Live.Choices.Stalls
	if !wasStalled && !Live.way.IsRepeated {
		g.offerStall(next)
	}
	switch {
	case !Live.Choices.Stalls:
	case g.mayStop(next):
		g.stopBefore(next.what)
	case !wasStalled && !choice.IsBeforeEdition4:
		Live.Choices.Stalls = false
		g.giveWay(next.what)
	}
}

// mayStop says whether the step may end here. A wait could end it anyway, whatever the view shows.
func (g *Goroutine) mayStop(next nextOperation) bool {
	switch {
	case g.deferring > 0 || isCalledBack():
		meet(choice.Unstoppable)
	case next.wouldWait && !choice.IsBeforeEdition4:
		return true
	case g.isHalfDone():
	case Live.seen.isUnguarded && next.isOwnChoice && !next.wouldWait:
		meet(choice.HalfDone)
	default:
		return true
	}
	return false
}

// giveWay is a preemption that ends within its step: the goroutine goes on once all others wait.
func (g *Goroutine) giveWay(what string) {
	if !isCalledBack() {
		Say(g.preemptedBefore(what))
		Live.givesWay = g
		Park(nil)
	}
}

func (g *Goroutine) offerStall(next nextOperation) {
	hasRival := false
	for _, other := range Live.all {
		hasRival = hasRival || other != g && canRun(other)
	}
	if Live.number == 0 {
		g.offerInStart(next, hasRival)
	} else if next.isOwnChoice && (!g.IsFresh || g.hasTouched) && !g.isAlone() {
		g.choose(choice.Operation, 2)
	} else if hasRival {
		g.choose(choice.Stall, 2)
	}
}

// If a goroutine stayed behind after a start, the view could show a node that has not yet read its
// disk. The adapter's own goroutine never gives way, since it may still have to connect the node.
func (g *Goroutine) offerInStart(next nextOperation, hasRival bool) {
	isUsers := g.born.Order > 0
	if hasRival || isUsers && !g.isAlone() {
		meet(choice.Start)
	}
	if hasRival && isUsers && g.choose(choice.StartOrder, 2) == 1 {
		g.giveWay(next.what)
	}
}

// isAlone says whether nothing else could run while the goroutine is held up. Only time could pass,
// and beside a store that is a pause, which has a bound of its own.
func (g *Goroutine) isAlone() bool {
	if Tick == 0 || TakesCalls() || len(Live.listeners) > 0 {
		return false
	}
	for _, t := range Live.timers {
		if t.f != nil {
			return false
		}
	}
	for _, other := range Live.all {
		if other != g && (!other.mayDie() || other.on == &inputs) {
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

func (g *Goroutine) preemptedBefore(what string) string {
	note := g.name() + " is preempted before the " + what
	if !strings.Contains(what, " at ") {
		note += " at " + g.Where()
	}
	return note
}

func (g *Goroutine) stopBefore(what string) {
	g.stoppedBefore = what
	g.hold(g.preemptedBefore(what))
	Park(nil)
	g.stoppedBefore = ""
}

// isCalledBack says whether a panic, or a package that runs as it is, stands between two calls of
// rewritten code. The state lacks what these know, and such a package may hold a real lock. The
// router of a server only passes a request on.
func isCalledBack() bool {
	counters := make([]uintptr, 128)
	frames := runtime.CallersFrames(counters[:runtime.Callers(2, counters)])
	hasForeign := false
	for more := true; more; {
		var frame runtime.Frame
		if frame, more = frames.Next(); packageOf(frame.File) == nil {
			name := frame.Function
			hasForeign = hasForeign || !strings.HasPrefix(name, "scrutineer/") &&
				!strings.HasSuffix(name, ".ServeHTTP") && name != "runtime.deferreturn"
		} else if hasForeign {
			return true
		}
	}
	return false
}

// beforeSelect is the place where a goroutine may stop before any use of channels.
func (g *Goroutine) beforeSelect(cases []*Case, hasDefault bool) {
	if Live.way.IsRepeated && !Live.Choices.Stalls {
		return
	}
	g.pending = append(g.pending[:0], cases...)
	defer func() { g.pending = g.pending[:0] }()
	wouldWait, contexts, others := !hasDefault, 0, 0
	for _, one := range cases {
		if c := one.channel; one.isSend {
			mayBeDelayed("send")
			return
		} else if c != nil && c.owner != nil {
			contexts++
		} else if c != nil && c.timer == nil {
			others++
		}
		wouldWait = wouldWait && !one.isReady()
	}
	// Nobody can tell whether a goroutine has begun to wait for timers and the end of a context.
	if !wouldWait || others > 0 || contexts > 1 {
		g.mayStall(nextOperation{what: "receive", isOwnChoice: true, wouldWait: wouldWait})
	}
}
