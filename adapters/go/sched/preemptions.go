// The preemptions in this file stop one goroutine while the others go on. They come at its start,
// or before a lock or a send.

package sched

import (
	"scrutineer/choice"
	"scrutineer/lists"
	"scrutineer/program"
	"scrutineer/step"
	"scrutineer/trail"
)

func (g *Goroutine) preempt(note string) {
	g.isParked, live.preempted = true, append(live.preempted, g)
	trail.Say(note)
}

// Preempted returns the preempted goroutines, oldest first. The caller must not change the list.
func Preempted() []*Goroutine { return live.preempted }

// IsPreempted reports whether the goroutine waits for Resume.
func (g *Goroutine) IsPreempted() bool { return lists.Has(live.preempted, g) }

// Resume lets a preempted goroutine go on.
func (g *Goroutine) Resume() {
	live.preempted = lists.Without(live.preempted, g)
	g.Wake("after its preemption")
}

// Touch records that the running goroutine reads or writes data that others change.
func Touch() { me.hasTouched = true }

// ForgetTouches is called before the user's handler. Making its context does not count as a touch.
func ForgetTouches() { me.hasTouched = false }

// Refresh makes a goroutine fresh again, because a reply has just woken it.
func (g *Goroutine) Refresh() {
	g.isFresh, g.hasTouched = true, false
	for _, frame := range g.thread.frames[:g.thread.depth] {
		g.hasTouched = g.hasTouched || frame.Site.TouchesLater
	}
}

func beforeLockOrSend(what string) {
	g, isPreempted := me, false
	if g.printing > 0 {
		return
	} else if !g.isFresh && len(g.locks) == 0 {
		isPreempted = g.isLate(choice.LockOrSend)
	} else {
		isPreempted = g.isLateAtInnerLock()
	}
	if isPreempted {
		operation{g: g, what: what}.stop()
	} else {
		operation{g: g, what: what}.begin()
	}
	g.isFresh = false
}

// isLate offers a preemption. In a start it offers none, because operation.offerInStart does.
func (g *Goroutine) isLate(kind choice.Kind) bool {
	return step.Current.Number > 0 && g.choose(kind, 2) == 1
}

// isLateAtInnerLock offers a preemption before a first lock, a nested lock or an exit.
func (g *Goroutine) isLateAtInnerLock() bool {
	return (!g.isFresh || g.hasTouched) && g.isLate(choice.FirstOrInnerLock) && !g.isHalfDone()
}

var ofCallbacks = &program.Site{Where: "a timer's function", Names: []string{"function"}}

// GoLater starts a function that the code has registered with a timer or a server. By then it is
// too late for Stop and Reset, even if the function is preempted before it begins.
func GoLater(site *program.Site, f func()) *Goroutine {
	// A function may run hundreds of times in a step. But code often has one timer for each peer, so
	// the first few runs get their preemptions.
	const callbacksMax = 4
	g := Spawn(site, func() {
		me.thread.depth = 0
		f()
	})
	g.thread.enter().At(ofCallbacks, &f)
	isLate := false
	if countOf(site, live.callbacks) == callbacksMax {
		g.repeatsIn = step.Current.Number
	} else {
		live.callbacks, isLate = append(live.callbacks, site), g.isLate(choice.Callback)
	}
	if isLate || live.plan.stopsNew(g, uint64(site.Key)) {
		g.preempt(g.name() + " is preempted before it begins, though it is too late to stop it")
	}
	return g
}

func countOf[T comparable](wanted T, all []T) (count int) {
	for _, one := range all {
		if one == wanted {
			count++
		}
	}
	return count
}
