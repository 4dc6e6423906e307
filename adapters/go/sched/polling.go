// A loop that polls would never let another goroutine run, or would make each poll a step.

package sched

import (
	"time"

	"scrutineer/clock"
	"scrutineer/node"
)

// Poll records that the running goroutine has read something that others change.
func Poll() { me.polls++ }

// Spins is called in each iteration of a loop that may be a busy wait. It reports whether the loop
// should call Rest.
func Spins() bool {
	g := me
	g.iterations++
	live.iterations++
	const iterationsMax = 10000
	pollsMax := 20 * g.restsAtOnce()
	isPolling := g.iterations > pollsMax && g.polls > pollsMax && len(g.locks) == 0
	return (isPolling || g.iterations > iterationsMax) && g != outside
}

// Rest waits until another goroutine has run, or time has passed.
func Rest() {
	g := me
	if g.probesLoop() {
		return
	}
	rests := g.loop.rests + 1
	if g.mayEndByClock() {
		rests = 0
	}
	g.isResting, g.loop = true, busyLoop{rests: rests, isPassive: g.loop.isPassive}
	sleep(clock.Current().PollInterval() * time.Duration(g.restsAtOnce()))
	g.isResting, g.loop.isPassive = false, false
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
