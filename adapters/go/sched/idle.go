// Loops of a client library that look at the clock again and again, and mostly find nothing to do.
// Each such round would be a step, and each phase of such a loop would multiply the states.

package sched

// IdlesWhile says that the goroutine's timer would start an empty round while `isIdle` holds.
func IdlesWhile(isIdle func() bool) { me.isIdle = isIdle }

// SkipIdleRounds comes after a tick, and treats each idle loop as if it had just made a round. Real
// timers drift, so that may be so at any tick. The loop then finds its work as late as it can.
func SkipIdleRounds() {
	for _, g := range Live.all {
		if g.isIdle == nil || !g.isIdle() {
			continue
		}
		for _, one := range g.cases {
			if c := one.channel; c != nil && c.timer != nil && c.timer.isActive {
				c.timer.When = Live.Now + c.timer.Length
			}
		}
	}
}
