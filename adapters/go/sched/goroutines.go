// Package sched runs the goroutines of rewritten code, with their channels, locks and signals.
//
// Only one goroutine runs at a time, and it runs until it waits or is preempted. In a search, the
// order follows from the state, so the same events always lead to the same state.
//
// The rewriter and the stand-ins call this package. An adapter needs only package sim.
package sched

import (
	"context"
	"runtime"
	"sort"
	"unsafe"

	"scrutineer/choice"
	"scrutineer/clock"
	"scrutineer/coverage"
	"scrutineer/gap"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/state"
	"scrutineer/step"
	"scrutineer/trail"
)

// An incarnation holds what the scheduler knows from one start of the node to its crash.
type incarnation struct {
	stepData
	policy    policy
	watcher   Watcher      // This is nil unless Watch has been called.
	all       []*Goroutine // Goroutines are sorted by the sites of their go statements, then by age.
	preempted []*Goroutine // The oldest comes first.
	frozen    []*Goroutine // These goroutines never run again; see freeze.
	channels  map[unsafe.Pointer]*channel
	listeners []listener
	ignored   signalSet
	tickets   int

	skipsVariables bool // Nobody will dump the frames.
	isEnding       bool // Restart is unwinding the goroutines.
	hasSucceeded   bool // The code has exited with status 0.
}

// A Call describes a remote call that a goroutine makes or serves.
type Call struct {
	Method string
	Peer   string // The peer is a name such as "n2", or "the store".
	Key    string // The key identifies the call in the state.

	quotedKey string // The quoted form is cached, because the key may contain a whole body.
}

// A Goroutine is one goroutine of the rewritten code.
type Goroutine struct {
	Calls  *Call   // The goroutine waits for the reply to this call, if any.
	Serves *Call   // The goroutine answers this call, if any.
	Client *Client // The goroutine works for this client, if any.
	Leads  bool    // The goroutine, or one of its ancestors, runs a leader's callback.
	Works  int     // The goroutine is inside this many functions of the leader's work.
	// Hurries forbids most preemptions. A client's patch sets it around a critical section.
	Hurries bool
	// A client's patch may set the name by which traces know the goroutine.
	Name string

	// A goroutine is fresh until it first waits or locks after its start or after a reply. To preempt
	// it then equals delaying that event, which the search does anyway. That no longer holds once
	// the goroutine has touched data that others change.
	isFresh, hasTouched bool

	thread    *thread
	f         func()
	origin    *program.Site // This go statement has started the goroutine.
	startStep int
	locks     []*RWMutex
	shares    []share // The file groups.go explains the shares of a WaitGroup.
	cause     string  // The trail names this cause for the latest wake-up.

	lineage     lineage
	preemptedAs int // A simulation resumes the goroutine by this number.

	visits     []visit // The goroutine has met these choices in one step.
	visitsStep int     // The visits belong to this step.
	repeatsIn  int     // In this step, the goroutine is just one of many runs of a timer's function.

	// These fields belong to operations.go.
	stoppedBefore       string
	pending             []*Case // The goroutine is about to begin a select with these cases.
	hasJustLocked       bool
	deferring, printing int

	// These fields say what it waits for.
	isParked    bool
	ticket      int // Tickets order goroutines by the time at which they began to wait.
	on          *state.WaitPoint
	condQueue   *state.WaitPoint // The goroutine stands in the queue of this sync.Cond.
	awaits      string           // A report describes `on` with these words.
	lock        *RWMutex
	reads       bool // The goroutine wants `lock` only for reading.
	isUntouched bool // The goroutine was fresh, and had touched nothing, when it came to `lock`.
	cases       []*Case
	chosen      int // The case with this index has woken the goroutine.
	sleep       *Timer
	isIdle      func() bool // IdlesWhile sets this condition.

	iterations, polls int // Both count from the last wait, so that Spins can detect a busy wait.
	loop              busyLoop
	isBeforeRest      bool // The loop's frame then gets its variables even in a simulation.

	hasBegun, isResting, isDone bool
	isDead                      bool // A dump has found that nothing can wake the goroutine.
}

// A thread is a real goroutine. Threads are reused, because growing a new stack is slow.
type thread struct {
	wake   chan *Goroutine
	frames []*Frame
	depth  int
}

var (
	// loader represents the main goroutine while Go initialises the process.
	loader = &Goroutine{thread: &thread{}, origin: nowhere}
	// outside represents the runtime when it reads the node. It passes through all locks.
	outside = &Goroutine{thread: &thread{}, origin: nowhere}
	// me is the running goroutine.
	me = loader

	live = incarnation{policy: canonical{}, all: []*Goroutine{loader},
		channels: map[unsafe.Pointer]*channel{}}
	idleThreads []*thread
	yielded     = make(chan struct{})
)

// With one processor, a switch between goroutines is ten times as fast.
func init() { runtime.GOMAXPROCS(1) }

// Me returns the running goroutine.
func Me() *Goroutine { return me }

// IsLoading reports whether no node has started yet, as is the case before sim.Main.
func IsLoading() bool { return me == loader }

// IsOutside reports whether the runtime is reading the node, for example its view.
func IsOutside() bool { return me == outside }

// Outside runs f, which must only read the node. A goroutine may be in the middle of its work.
func Outside(f func()) {
	g, isWatching := me, trail.Watching
	defer func() { me, trail.Watching = g, isWatching }()
	me, trail.Watching = outside, false
	f()
}

// Go implements the go statement. The variables are the ones that the new goroutine uses.
func Go(f func(), site *program.Site, variables ...any) {
	if Touch(); site.Unlocks {
		me.handOverLocks()
	}
	g := Spawn(site, func() {
		me.thread.depth = 0
		f()
	})
	g.thread.enter().At(site, variables...)
	place := mix(me.placeHash(), uint64(site.Key))
	g.Leads, g.Client, g.lineage = me.Leads, me.Client, me.lineage.nextChild(place)
	me.handSharesTo(g)
	if trail.Watching && !site.IsInPool() {
		trail.Did("starts " + g.name())
	}
	if me.hasJustLocked = false; me.startsLate(site) || live.plan.stopsNew(g, place) {
		g.preempt(g.name() + " is preempted before it begins")
	}
}

// startsLate offers to preempt a new goroutine. A loop may start one for each peer, and any of them
// may be the late one. So the limit on visits applies only if a goroutine starts its own successor.
func (g *Goroutine) startsLate(site *program.Site) bool {
	if site == g.site() {
		return g.isLate(choice.Birth)
	}
	return g != outside && step.Current.Number > 0 && step.Choose(choice.Birth, 2) == 1
}

// Spawn starts a goroutine for the runtime. It offers no preemption.
func Spawn(site *program.Site, f func()) *Goroutine {
	if live.isEnding {
		panic(killed{})
	}
	g := &Goroutine{f: f, origin: site, isFresh: true, startStep: step.Current.Number}
	g.ticket = live.nextTicket()
	live.starts = append(live.starts, site)
	if last := len(idleThreads) - 1; last >= 0 {
		g.thread, idleThreads = idleThreads[last], idleThreads[:last]
	} else {
		g.thread = &thread{wake: make(chan *Goroutine)}
		go g.thread.serve()
	}
	g.thread.depth = 0
	all := append(live.all, g)
	index := sort.Search(len(all)-1, func(i int) bool { return site.IsBefore(all[i].origin) })
	copy(all[index+1:], all[index:])
	all[index], live.all = g, all
	return g
}

func (l *incarnation) nextTicket() int {
	l.tickets++
	return l.tickets
}

func (t *thread) serve() {
	g := <-t.wake // Until this arrives, another goroutine runs and may use ownGoroutines.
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

// killed is the panic with which Restart unwinds each goroutine.
type killed struct{}

func (g *Goroutine) run() {
	defer func() {
		g.isDone = true
		if cause := recover(); cause != nil {
			notePanic(cause)
		}
	}()
	if !live.isEnding {
		g.f()
	}
}

func (g *Goroutine) switchTo() {
	me, g.hasBegun = g, true
	g.thread.wake <- g
	<-yielded
	me = outside
}

func (g *Goroutine) freeThread() {
	if g.thread.wake != nil {
		idleThreads = append(idleThreads, g.thread)
	}
}

// Park blocks the running goroutine until it is woken. The wait point may be nil.
func Park(on *state.WaitPoint) {
	g := me
	if g == outside {
		Refuse("View and Disk must not wait; read the fields of the node instead")
	}
	if live.isEnding {
		panic(killed{})
	}
	if !g.isParked && g.lock == nil { // Neither a preemption nor a busy lock may change a key.
		g.lineage.noteWait()
	}
	g.isParked, g.on, g.iterations, g.polls, g.isFresh = true, on, 0, 0, false
	g.hasJustLocked = false
	if !g.isResting {
		g.loop = busyLoop{}
	}
	if g.keepShares(); g.lock == nil { // A waiter for a lock keeps its place in the queue.
		g.ticket = live.nextTicket()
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
	if live.isEnding {
		panic(killed{})
	}
}

// ParkUntil is like Park, but also returns when the channel is closed.
func ParkUntil(done <-chan struct{}) {
	me.WakeAt(done)
	Park(nil)
}

// Await parks on the wait point until the condition holds. It returns false if the context ends.
func Await(ctx context.Context, on *state.WaitPoint, holds func() bool) bool {
	for ctx.Err() == nil && !holds() {
		me.WakeAt(ctx.Done())
		Park(on)
	}
	return ctx.Err() == nil
}

// WakeAt lets the goroutine's wait also end when the channel is closed.
func (g *Goroutine) WakeAt(done <-chan struct{}) { g.cases = []*Case{In(done).Case} }

// Wake lets a waiting goroutine run again. Traces show the cause unless it is empty.
func (g *Goroutine) Wake(cause string) {
	g.isParked, g.on, g.cases, g.isDead, g.cause = false, nil, nil, false, cause
}

// WakeAll wakes the goroutines that wait on the wait point.
func WakeAll(on *state.WaitPoint) { WakeAllWith(on, "") }

// WakeAllWith is like WakeAll, and gives traces a cause.
func WakeAllWith(on *state.WaitPoint, cause string) {
	Touch()
	for _, g := range live.all {
		if g.on == on {
			g.Wake(cause)
		}
	}
}

// Restart ends all goroutines, and begins a new incarnation here and in the packages below. The
// user's packages are not initialised yet.
func Restart() {
	// The unwinding runs deferred calls, which a real crash would not. They must leave no trace.
	defer coverage.Rewind(coverage.Count())
	live.isEnding, step.Current = true, step.Record{}
	for _, g := range append(live.all, live.frozen...) {
		if g != loader && node.Intrusion == "" {
			g.switchTo()
			g.freeThread()
		}
	}
	for key := range live.channels { // The map keeps its size for the next incarnation.
		delete(live.channels, key)
	}
	me, live = outside, incarnation{policy: canonical{}, channels: live.channels, all: live.all[:0]}
	step.Current = step.Record{}
	gap.Forget()
	node.Restart()
	state.Restart()
	clock.Restart()
}

// Goroutines returns the goroutines that have not ended. The caller must not change the list.
func Goroutines() []*Goroutine { return live.all }

// HasEnded reports whether the goroutine's function has returned.
func (g *Goroutine) HasEnded() bool { return g.isDone }

// Where returns the line at which the goroutine stands.
func (g *Goroutine) Where() string { return g.outsideLibrary(g.site()).Where }

func (g *Goroutine) name() string {
	switch {
	case g.isOperation():
		return g.Client.String()
	case g.Serves != nil:
		return "the handler of " + g.Serves.Method
	case g.Name != "":
		return g.Name
	case g.origin.IsInLibrary():
		return "a goroutine of " + program.Library.Name
	case !g.origin.IsInSource():
		return g.origin.Where
	case g.origin.Starts != "":
		return "go " + g.origin.Starts + " (" + g.origin.Where + ")"
	}
	return "the goroutine of " + g.origin.Where
}
