// Where one goroutine may be delayed while the others go on.

package sched

import "scrutineer/choice"

// A timer's function may run hundreds of times in a step. But code often has one for each peer.
const callbacksMax = 4

func countOf(site *Site, all []*Site) (count int) {
	for _, one := range all {
		if one == site {
			count++
		}
	}
	return count
}

func (g *Goroutine) hold(note string) {
	g.isParked, Live.Held = true, append(Live.Held, g)
	Say(note)
}

// Release lets a delayed goroutine go on.
func (g *Goroutine) Release() {
	Live.Held = Without(Live.Held, g)
	g.Wake("after its preemption")
}

// IsHeld says whether the goroutine is delayed.
func (g *Goroutine) IsHeld() bool {
	for _, one := range Live.Held {
		if one == g {
			return true
		}
	}
	return false
}

// Touch says that the running goroutine reads or writes something that others change.
func Touch() { me.hasTouched = true }

// ForgetTouches comes before the user's handler, whose server has made it a context.
func ForgetTouches() { me.hasTouched = false }

// Refresh says that a reply has just woken the goroutine.
func (g *Goroutine) Refresh() {
	g.IsFresh, g.hasTouched = true, false
	for _, frame := range g.thread.frames[:g.thread.depth] {
		g.hasTouched = g.hasTouched || frame.site.TouchesLater
	}
}

func mayBeDelayed(what string) {
	g, isDelayed := me, false
	if g.printing > 0 {
		return
	} else if !g.IsFresh && len(g.locks) == 0 {
		isDelayed = g.isLate(choice.LockOrSend)
	} else {
		isDelayed = g.takesFurtherDelay()
	}
	if isDelayed {
		g.stopBefore(what)
	} else {
		g.mayStall(nextOperation{what: what})
	}
	g.IsFresh = false
}

// In a start, mayStall decides whether a delay could matter.
func (g *Goroutine) isLate(kind choice.Kind) bool {
	return Live.number > 0 && g.choose(kind, 2) == 1
}

func (g *Goroutine) takesFurtherDelay() bool {
	return (!g.IsFresh || g.hasTouched) && g.isLate(choice.FirstOrInnerLock) && !g.isHalfDone()
}

var ofCallbacks = &Site{Where: "a timer's function", Names: []string{"function"}}

// Once the timer has fired, it is too late for Stop and Reset.
func spawnCallback(t *Timer) *Goroutine { return GoLater(t.Site, t.f) }

// GoLater starts a function that the code has left with a timer or a server.
func GoLater(site *Site, f func()) *Goroutine {
	g := Spawn(site, func() {
		me.thread.depth = 0
		f()
	})
	g.thread.enter().At(ofCallbacks, &f)
	if Live.callbacks = append(Live.callbacks, site); countOf(site, Live.callbacks) > callbacksMax {
		g.repeatsIn, Live.callbacks = Live.number, Live.callbacks[:len(Live.callbacks)-1]
	} else if g.isLate(choice.Callback) {
		g.hold(g.name() + " is preempted before it begins, though it is too late to stop it")
	}
	return g
}

// The view passes all locks. So a goroutine that is delayed under a lock could show a change half
// done, such as a leader in its successor's term, which no reader that takes the lock would see.
// The step that has chosen such a delay finds out which locks guard a change, and then goes on.

// Observe returns what the properties and a crash would see of the node now.
var Observe = func() string { return "" }

type observation struct {
	text     string
	taken    []*RWMutex // by the view
	guarding []*RWMutex // their present owners have changed the text under them

	isUnguarded bool // the running goroutine has changed the text without a lock
}

func isObserving() bool {
	step := &Live.Choices
	return step.Stalls || step.Way.Group > choice.First && step.IsWayAhead()
}

func beginObserving() {
	if isObserving() {
		Live.seen.text, Live.seen.isUnguarded = Observe(), false
	}
}

// observe comes before each change of the goroutine's locks.
func (g *Goroutine) observe() {
	if isObserving() {
		g.noteChanges()
	}
}

// A view that takes no lock says nothing of what guards its fields. The innermost lock then does.
func (g *Goroutine) noteChanges() {
	seen := &Live.seen
	before := seen.text
	seen.taken = nil
	if seen.text = Observe(); seen.text == before || len(g.locks) == 0 {
		seen.isUnguarded = seen.isUnguarded || seen.text != before
		return
	}
	if seen.taken == nil {
		seen.taken = g.locks[len(g.locks)-1:]
	}
	for _, m := range seen.taken {
		if m.isWritten && m.owners[0] == g {
			seen.guarding = append(Without(seen.guarding, m), m)
		}
	}
	seen.taken = nil
}

func (g *Goroutine) isHalfDone() bool {
	g.noteChanges()
	for _, m := range Live.seen.guarding {
		if m.owners[0] == g {
			meet(choice.HalfDone)
			return true
		}
	}
	return false
}
