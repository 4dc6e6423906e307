// Package sched runs rewritten code: its goroutines, channels, locks and timers. Only one goroutine
// runs at a time, and it runs until it waits. The order follows from the state, so the same events
// always lead to the same state.
//
// The rewriter and the stand-ins call this package. An adapter needs only package sim.
package sched

import (
	"sort"
	"strings"
	"time"
	"unsafe"

	"scrutineer/choice"
)

// A Life is all that happens between a start of the program and its crash.
type Life struct {
	Now         time.Duration // since the start
	Panic       string        // if one of these three is set, nothing runs any more
	Exit        string        // that is no bug
	Unsupported string
	Advice      string // what follows the Panic in a report

	// After a failed write, a failed dial or a signal, an exit is no bug.
	HasHadTrouble bool
	Ignored       Signals
	Held          []*Goroutine // the delayed goroutines, oldest first
	BoundOfView   string       // what Compared has met outside a step
	Step

	all          []*Goroutine // by the place of their birth, then by age
	frozen       []*Goroutine
	timers       []*Timer
	channels     map[unsafe.Pointer]*channel
	closures     map[unsafe.Pointer]Frame
	companions   map[unsafe.Pointer]any
	replacements map[string]any
	listeners    []listener
	real         *realTime // nil before real time
	madeUp       []*MadeUp
	versions     int // how many it has made up
	tickets      int
	isEnding     bool
	hasSucceeded bool // the exit has the status 0
}

// A Goroutine is one goroutine of the rewritten code.
type Goroutine struct {
	Calls  string // the call whose reply it waits for
	Serves string // the call that it answers
	Leads  bool   // it is a leader's callback, or such a goroutine has started it

	// A fresh goroutine has not waited or locked since its birth or its last message. A delay here
	// is the same as a delay of that event, unless it has touched what others change.
	IsFresh, hasTouched bool

	thread    *thread
	f         func()
	born      *Site
	birthStep int // 0 for the start
	locks     []*RWMutex
	shares    []share // see groups.go
	cause     string  // what has woken it, for the trail

	visits    []visit // where it has had a choice in this step
	step      int     // of the visits
	repeatsIn int     // the step in which it is one of many runs of a timer's function

	// Hurries is set by a client's patch around code that must not be delayed under its lock.
	Hurries bool

	// See operations.go.
	stoppedBefore       string
	pending             []*Case // of the select that it is about to begin
	hasJustLocked       bool
	deferring, printing int

	// What it waits for.
	isParked    bool
	ticket      int // grows with the time at which it began to wait
	on          *Mark
	awaits      string // the mark in words
	lock        *RWMutex
	reads       bool // it wants `lock` for reading
	isUntouched bool // it has come to `lock` fresh, and had touched nothing
	cases       []*Case
	chosen      int
	sleep       *Timer
	isIdle      func() bool // see IdlesWhile

	turns, polls              int // since it last waited
	isResting, isDone, isDead bool
	hasBegun, isInQueueOfMark bool
}

// A thread is a real goroutine. Threads are used again, since a new stack takes long to grow.
type thread struct {
	wake   chan *Goroutine
	frames []*Frame
	depth  int
}

// A Mark stands for something that goroutines wait on. A dump marks those that it reaches.
type Mark struct{ dump int }

var (
	// Live is the current life.
	Live = newLife()

	// The loader stands for the process itself while Go initialises the packages.
	loader  = &Goroutine{thread: &thread{}, born: nowhere}
	outside = &Goroutine{thread: &thread{}, born: nowhere} // reads the node, and passes all locks
	me      = loader
	idle    []*thread
	yielded = make(chan struct{})
)

func init() { Live.all = append(Live.all, loader) }

func newLife() *Life {
	return &Life{channels: map[unsafe.Pointer]*channel{}, closures: map[unsafe.Pointer]Frame{},
		companions: map[unsafe.Pointer]any{}, replacements: map[string]any{}}
}

// The next life will need as much room, and a map that grows takes long.
func (l *Life) next() *Life {
	for key := range l.channels {
		delete(l.channels, key)
	}
	for key := range l.closures {
		delete(l.closures, key)
	}
	return &Life{channels: l.channels, closures: l.closures, all: make([]*Goroutine, 0, cap(l.all)),
		companions: map[unsafe.Pointer]any{}, replacements: map[string]any{}}
}

// Me returns the running goroutine.
func Me() *Goroutine { return me }

// IsLoading says whether Go still initialises the process, or the adapter has not called sim.Main.
func IsLoading() bool { return me == loader }

// IsOutside says whether the view or the disk is being read.
func IsOutside() bool { return me == outside }

// Outside runs f, which only reads the node, between two turns or in the middle of one.
func Outside(f func()) {
	defer func(g *Goroutine, isWatching bool) { me, Watching = g, isWatching }(me, Watching)
	me, Watching = outside, false
	f()
}

// Go is the go statement. The variables are what the goroutine takes along.
func Go(f func(), site *Site, variables ...any) {
	if Touch(); site.Unlocks {
		me.handOverLocks()
	}
	g := Spawn(site, func() {
		me.thread.depth = 0
		f()
	})
	g.thread.enter().At(site, variables...)
	g.Leads = me.Leads
	me.handSharesTo(g)
	if Watching {
		Did("starts " + g.name())
	}
	if me.hasJustLocked = false; me.startsLate(site) {
		g.hold(g.name() + " is preempted before it begins")
	}
}

// A loop starts a goroutine for each peer, and each may be the late one. So visits do not count,
// unless the goroutine starts its own successor.
func (g *Goroutine) startsLate(site *Site) bool {
	if site == g.site() {
		return g.isLate(choice.Birth)
	}
	return g != outside && Live.number > 0 && Choose(choice.Birth, 2) == 1
}

// Spawn starts a goroutine that no delay holds at its birth.
func Spawn(site *Site, f func()) *Goroutine {
	if Live.isEnding {
		panic(killed{})
	}
	g := &Goroutine{f: f, born: site, IsFresh: true, birthStep: Live.number}
	g.ticket = Live.nextTicket()
	Live.births = append(Live.births, site)
	if last := len(idle) - 1; last >= 0 {
		g.thread, idle = idle[last], idle[:last]
	} else {
		g.thread = &thread{wake: make(chan *Goroutine)}
		go g.thread.serve()
	}
	g.thread.depth = 0
	all := append(Live.all, g)
	place := sort.Search(len(all)-1, func(i int) bool { return site.isBefore(all[i].born) })
	copy(all[place+1:], all[place:])
	all[place], Live.all = g, all
	return g
}

func (t *thread) serve() {
	g := <-t.wake // until then another goroutine has the turn, and may use the map
	ownGoroutines[realGoroutine()] = true
	// Only runtime.Goexit leaves the loop.
	defer func() {
		delete(ownGoroutines, realGoroutine())
		lastGoroutine = 0
		t.wake = nil
		yielded <- struct{}{}
	}()
	for ; ; g = <-t.wake {
		g.run()
		yielded <- struct{}{}
	}
}

// The end of a life unwinds each goroutine with this panic.
type killed struct{}

func (g *Goroutine) run() {
	defer func() {
		g.isDone = true
		if cause := recover(); cause != nil {
			notePanic(cause)
		}
	}()
	if !Live.isEnding {
		g.f()
	}
}

// Park lets the running goroutine wait until somebody wakes it.
func Park(on *Mark) {
	g := me
	if g == outside {
		Refuse("View and Disk must not wait; read the fields of the node instead")
	}
	if Live.isEnding {
		panic(killed{})
	}
	g.isParked, g.on, g.turns, g.polls, g.IsFresh = true, on, 0, 0, false
	g.hasJustLocked = false
	if g.keepShares(); g.lock == nil { // it keeps its place in the queue of a lock
		g.ticket = Live.nextTicket()
	}
	if g == loader {
		runUntil(func() bool { return !g.isParked })
		me = g
		return
	}
	yielded <- struct{}{}
	if <-g.thread.wake; isDebugged {
		waitEnds()
	}
	if Live.isEnding {
		panic(killed{})
	}
}

// ParkUntil also ends when the channel is closed.
func ParkUntil(done <-chan struct{}) {
	me.WakeAt(done)
	Park(nil)
}

// WakeAt lets the goroutine's wait also end when the channel is closed.
func (g *Goroutine) WakeAt(done <-chan struct{}) { g.cases = []*Case{In(done).Case} }

// Wake lets a waiting goroutine run again. Traces show the cause, if there is one.
func (g *Goroutine) Wake(cause string) {
	g.isParked, g.on, g.cases, g.isDead, g.cause = false, nil, nil, false, cause
}

// WakeAll wakes the goroutines that wait on the mark.
func WakeAll(on *Mark) {
	Touch()
	for _, g := range Live.all {
		if g.on == on {
			g.Wake("")
		}
	}
}

// Age is no part of the state. So among goroutines of one place, their variables decide.
func first(isMeant func(*Goroutine) bool) (best *Goroutine) {
	if IsTimeReal() {
		return longestWaiting(isMeant)
	}
	least := ""
	for _, g := range Live.all {
		if best != nil && g.born != best.born {
			break
		}
		if !isMeant(g) {
			continue
		}
		if best == nil {
			best = g
			continue
		}
		if least == "" {
			least = best.outline()
		}
		if outline := g.outline(); outline < least || outline == least && g.winsTie(best) {
			best, least = g, outline
		}
	}
	return best
}

func (g *Goroutine) resume() {
	me, g.hasBegun = g, true
	g.thread.wake <- g
	<-yielded
	me = outside
}

func (g *Goroutine) release() {
	if g.thread.wake != nil {
		idle = append(idle, g.thread)
	}
}

func canRun(g *Goroutine) bool { return !g.isParked && g != loader }

// nextToRun returns nil if all wait. A new goroutine has had its choice at its birth, and one that
// polls runs again after the others anyway.
func nextToRun() *Goroutine {
	g := first(canRun)
	if g == nil && Live.givesWay != nil {
		g, Live.givesWay = Live.givesWay, nil
		g.Wake("after its preemption")
	}
	if g == nil || !g.hasBegun || g.isResting {
		return g
	} else if g.lock != nil {
		return queue{}.choose(choice.LockWaiter, g, canRun)
	}
	return queue{}.choose(choice.NextGoroutine, g, canRun)
}

// Settle runs goroutines until all wait. It returns false if none could run.
func Settle() (hasRun bool) {
	hasNews := false
	for turns := 0; !Live.IsOver(); turns++ {
		g := nextToRun()
		if g == nil && !hasNews {
			break
		}
		if g == nil {
			hasNews = false
			wakeResting()
			continue
		}
		if isTooBusy(g, turns) {
			break
		} else if turns == Live.turnsMax && turns > 0 {
			Live.Unsupported = g.Where() + ": goroutines wake each other for ever; " +
				"let one of them sleep, or wait for a message"
			break
		}
		wasResting := g.isResting
		beginObserving()
		g.resume()
		hasRun, hasNews = true, hasNews || !wasResting || !g.isResting
		if Watching {
			endTurn(g)
		}
		if g.isDone {
			Live.all = Without(Live.all, g)
			g.endShares()
			g.release()
		}
	}
	return hasRun
}

// Freeze takes a waiting goroutine out of the life, as if it never ran again.
func (g *Goroutine) Freeze() {
	if g.sleep != nil {
		g.sleep.Stop()
	}
	g.endShares()
	Live.all, Live.frozen = Without(Live.all, g), append(Live.frozen, g)
}

// Restart ends all goroutines, and begins a new life in which no package is initialised yet.
func Restart() {
	Live.isEnding = true
	for _, g := range append(Live.all, Live.frozen...) {
		if g != loader && Intrusion == "" {
			g.resume()
			g.release()
		}
	}
	me, Live = outside, Live.next()
}

// Goroutines returns all that have not ended. The caller must not change the list.
func Goroutines() []*Goroutine { return Live.all }

// HasEnded says whether the goroutine's function has returned.
func (g *Goroutine) HasEnded() bool { return g.isDone }

// Where returns the line at which the goroutine is.
func (g *Goroutine) Where() string { return g.site().Where }

func (g *Goroutine) name() string {
	if g.Serves != "" {
		return "the handler of " + strings.SplitN(g.Serves, " ", 2)[0]
	}
	if g.born.Order == 0 {
		return g.born.Where
	}
	if g.born.Starts != "" {
		return "go " + g.born.Starts + " (" + g.born.Where + ")"
	}
	return "the goroutine of " + g.born.Where
}

// Without removes an element, in place.
func Without[T comparable](all []T, one T) []T {
	for i := range all {
		if all[i] == one {
			return append(all[:i], all[i+1:]...)
		}
	}
	return all
}
