// A loop that polls would never let another goroutine run, or would make each poll a step.

package sched

import (
	"time"

	"scrutineer/clock"
	"scrutineer/node"
)

const iterationsMax = 10000 // Each loop rests after so many iterations.

// Poll records that the running goroutine has read something that others change.
func Poll() { me.polls++ }

// Spins is called in each iteration of a loop that may be a busy wait. It reports whether the loop
// should call Rest.
func Spins() bool {
	g := me
	g.iterations++
	live.iterations++
	pollsMax := 20 * g.restsAtOnce()
	mayPoll := len(g.locks) == 0 && g.loop.kind != atWork
	isPolling := mayPoll && g.iterations > pollsMax && g.polls > pollsMax
	g.isBeforeRest = (isPolling || g.iterations > iterationsMax) && g != outside
	return g.isBeforeRest
}

// Rest waits until another goroutine has run, or time has passed.
func Rest() {
	g := me
	goesOn := g.probesLoop()
	if g.isBeforeRest = false; live.skipsVariables {
		g.thread.frames[g.thread.depth-1].Variables = nil
	}
	if goesOn {
		return
	}
	rests := g.loop.rests + 1
	if g.mayEndByClock() {
		rests = 0
	}
	g.isResting, g.loop = true, busyLoop{kind: g.loop.kind, rests: rests}
	if g.loop.kind == atWork {
		g.loop.kind = unprobed // It may be waiting by now.
	}
	sleep(clock.Current().PollInterval() * time.Duration(g.restsAtOnce()))
	if g.isResting = false; g.loop.kind == passive {
		g.loop.kind = polling
	}
}

// restsAtOnce saves a simulation many requests. Any other goroutine ends a long rest anyway.
func (g *Goroutine) restsAtOnce() int {
	const shortRestsMax, restsAsOne = 500, 50
	if g.loop.rests > shortRestsMax && node.Current.IsSimulated && !node.Current.SharesClock {
		return restsAsOne
	}
	return 1
}

func wakeResting() {
	for _, g := range live.all {
		if g.isResting {
			g.Wake("")
		}
	}
}

// IdlesWhile declares that the running goroutine has nothing to do at its timer while `isIdle`
// holds. Client libraries have loops of this kind, and their phases would multiply the states.
func IdlesWhile(isIdle func() bool) { me.isIdle = isIdle }

// SkipIdleRounds is called after a tick, and treats each idle loop as if it had just run. Real
// timers drift, so that can be true at any tick. The loop then finds its work as late as possible.
func SkipIdleRounds() {
	for _, g := range live.all {
		if g.isIdle == nil || !g.isIdle() {
			continue
		}
		for _, one := range g.cases {
			if c := one.channel; c != nil && c.timer != nil && c.timer.IsActive() {
				c.timer.Rewind()
			}
		}
	}
}
