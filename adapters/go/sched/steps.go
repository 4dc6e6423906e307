package sched

import (
	"os"
	"strings"

	"scrutineer/choice"
	"scrutineer/clock"
	"scrutineer/console"
	"scrutineer/lists"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/step"
	"scrutineer/trail"
)

// stepData is what the scheduler knows of the current step, in addition to step.Current.
type stepData struct {
	starts      []*program.Site // These go statements have started a goroutine in the step.
	callbacks   []*program.Site // GoLater records its sites here.
	seen        observation
	plan        *Preemption // A step of a simulation may still take this preemption.
	yielder     *Goroutine  // This goroutine goes on once all others wait; see yield.
	iterations  int         // Each call of Spins adds 1.
	switchesMax int         // Settle may run a goroutine this often; 0 means no limit.
}

// BeginStep is called before each event of a node.
func BeginStep(options step.Options) {
	live.stepData = stepData{switchesMax: 20000, starts: live.starts[:0]}
	if step.Begin(options); options.IsReported {
		step.Current.Choices.Place = placeOfChoice
	}
}

// EndStep looks for a deadlock or an endless loop. In a search, it also limits equal goroutines
// to duplicatesMax.
func EndStep(duplicatesMax int) {
	letIntrudersRun()
	if !node.IsOver() {
		node.Current.Panic = deadlock()
	}
	if !node.IsOver() {
		node.Current.Panic = endlessLoop()
	}
	if !node.IsOver() {
		live.policy.prune(duplicatesMax)
	}
}

// Settle runs goroutines until all of them wait. It returns false if none could run.
func Settle() (hasRun bool) {
	hasProgressed := false // A goroutine has done more than poll.
	for switches := 0; !node.IsOver(); switches++ {
		g := nextToRun()
		if g == nil && hasProgressed {
			hasProgressed = false
			wakeResting()
			continue
		} else if g == nil || live.policy.cutsEndlessStep(g, switches) {
			break
		}
		wasResting := g.isResting
		g.takeTurn()
		hasRun, hasProgressed = true, hasProgressed || !wasResting || !g.isResting
		if trail.Watching {
			g.endTrailLine()
		}
		if g.isDone {
			live.all = lists.Without(live.all, g)
			g.endShares()
			g.freeThread()
		}
	}
	return hasRun
}

func canRun(g *Goroutine) bool { return !g.isParked && g != loader }

// nextToRun returns nil if all goroutines wait. It offers no other order for a new goroutine, whose
// go statement has done so, nor for a resting one, which runs again after the others anyway.
func nextToRun() *Goroutine {
	runnable := candidates{test: canRun}
	g := live.policy.next()
	if g == nil && live.yielder != nil {
		g, live.yielder = live.yielder, nil
		g.Wake("after its preemption")
	}
	if g == nil || !g.hasBegun || g.isResting {
		return g
	} else if g.lock != nil {
		return runnable.choose(choice.LockWaiter, g)
	}
	return runnable.choose(choice.NextGoroutine, g)
}

func (g *Goroutine) endTrailLine() {
	who := g.name()
	if g.cause != "" {
		who += ", " + g.cause
	}
	trail.EndLine(who, g.cause != "" || g.Serves != nil)
	g.cause = ""
}

// IsQuiet reports whether no goroutine is preempted or waits for a timer.
func IsQuiet() bool {
	for _, t := range clock.Running() {
		if t.IsAwaited() {
			return false
		}
	}
	return len(live.preempted) == 0
}

// Fails counts an operation that may fail, and reports whether it does. `what` describes it for a
// trace. A logger never fails, and neither does the adapter's own code during a start.
func Fails(kind step.Fault, what ...string) bool {
	s := &step.Current
	if !s.Options.IsReported && s.Options.Fault != kind || me == outside || me == loader ||
		program.IsLogging() || step.IsStart() && program.IsCalledByAdapter() {
		return false
	}
	count := &s.Writes
	if kind == step.DialFault {
		count = &s.Dials
	}
	if *count++; kind != s.Options.Fault || *count != s.Options.FaultAt {
		return false
	}
	node.Current.HasHadTrouble = true
	s.Failure = me.name() + " fails to " + strings.Join(what, " ") + " at " + program.Callers()
	trail.Say(s.Failure)
	return true
}

// runUntil runs goroutines and timers in their real order, with no search.
func runUntil(isDone func() bool) {
	for Settle(); !isDone(); Settle() {
		if live.hasSucceeded {
			os.Exit(0)
		} else if node.IsOver() {
			console.Fatal(node.Ending())
		} else if !clock.FireNext() {
			console.Fatal("fatal error: all goroutines are asleep")
		}
	}
}

// Run runs a whole program without Scrutineer. Tests use it to show that the rewriter keeps the
// meaning of the code.
func Run(main func()) {
	Restart()
	node.Current.IsSimulated = true
	console.Restore()
	clock.UseExact()
	Spawn(nowhere, func() {
		program.Initialise()
		main()
		os.Exit(0)
	})
	runUntil(func() bool { return false })
}
