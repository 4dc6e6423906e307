// Where a goroutine may be delayed.
//
// A step has two rows of choices. The further choices are numbered after all others of the step,
// so that a stored trace that knows none of them keeps its meaning. They are the delays
//   - of a timer's function before it begins,
//   - of a fresh goroutine that has touched what others change,
//   - under a lock,
//   - before the end of the process.

package sched

// A loop that polls comes to the same place hundreds of times in a step.
const visitsMax = 2

// A timer's function may run as often. But code often has one timer for each peer.
const callbacksMax = 4

func (g *Goroutine) enterStep() {
	if g.step != Live.number {
		g.step, g.visits, g.furtherVisits = Live.number, g.visits[:0], g.furtherVisits[:0]
	}
}

func choose(n int, site *Site) int {
	g := me
	if g == outside || Live.number == 0 {
		return 0
	}
	g.enterStep()
	// A loop starts a goroutine for each peer, and each may be the late one.
	if site == g.site() && countOf(site, g.visits) >= visitsMax {
		return 0
	}
	g.visits = append(g.visits, site)
	return Choose(n)
}

func (g *Goroutine) choosesFurther() bool {
	if g == outside || Live.number == 0 || Live.isEnding || g.repeatsIn == Live.number || g.Hurries {
		return false
	}
	if g.enterStep(); countOf(g.site(), g.furtherVisits) >= visitsMax {
		return false
	}
	g.furtherVisits = append(g.furtherVisits, g.site())
	Live.FurtherChoices++
	return Live.FurtherChoices == Live.way.FurtherChoice
}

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
	if !g.IsFresh && len(g.locks) == 0 {
		isDelayed = choose(2, g.site()) == 1
	} else {
		isDelayed = g.takesFurtherDelay()
	}
	if isDelayed {
		g.hold(g.name() + " is preempted before the " + what + " at " + g.Where())
		Park(nil)
	}
	g.IsFresh = false
}

func (g *Goroutine) takesFurtherDelay() bool {
	return (!g.IsFresh || g.hasTouched) && g.choosesFurther() && !g.isHalfDone()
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
	} else if g.choosesFurther() {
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
}

func beginObserving() {
	if Live.way.FurtherChoice > Live.FurtherChoices {
		Live.seen.text = Observe()
	}
}

// observe comes before each change of the goroutine's locks.
func (g *Goroutine) observe() {
	if Live.way.FurtherChoice > Live.FurtherChoices {
		g.noteChanges()
	}
}

// A view that takes no lock says nothing of what guards its fields. The innermost lock then does.
func (g *Goroutine) noteChanges() {
	seen := &Live.seen
	before := seen.text
	seen.taken = nil
	if seen.text = Observe(); seen.text == before || len(g.locks) == 0 {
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
			return true
		}
	}
	return false
}
