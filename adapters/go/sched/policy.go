package sched

import "scrutineer/state"

// A policy decides the orders that Go leaves open, and what happens when goroutines pile up. A
// search uses `canonical`, and a simulation uses `seeded`.
type policy interface {
	// next returns the goroutine that runs next, or nil if all wait.
	next() *Goroutine
	// first returns the candidate that is served next, or nil if there is none.
	first(among candidates) *Goroutine
	// selectCase returns the index of one of the ready cases of the running goroutine's select.
	selectCase(ready int) int
	// orderEntries puts the sorted entries of a map into the order of a range loop.
	orderEntries(entries []state.Entry)
	// isPromised reports whether the running goroutine must leave a free lock to a waiter.
	isPromised(m *RWMutex, reads bool) bool
	// wakeWaiters is called when a lock has been released.
	wakeWaiters(m *RWMutex)
	// cutsEndlessStep is called before g runs. If the step has gone on for too long, it records
	// that, and returns true.
	cutsEndlessStep(g *Goroutine, switches int) bool
	// hidesPrinting reports whether isHidden applies.
	hidesPrinting() bool
	// prune is called at the end of each step.
	prune(duplicatesMax int)
	// drop implements Goroutine.Drop.
	drop(g *Goroutine, why string) bool
	// remark implements Remark.
	remark(text string)
}

// Drop asks to stop a waiting goroutine for good, to keep the number of states finite. It reports
// whether the policy has done so. The report then quotes `why`.
func (g *Goroutine) Drop(why string) bool { return live.policy.drop(g, why) }

// Remark reports something that real code does too, though hardly on purpose. Unlike step.Bound, it
// does not make a simulation void.
func Remark(text string) { live.policy.remark(text) }

// isHidden reports whether the goroutine formats a line that only a trace may show. That must not
// change a simulation, so the goroutine passes through locks, and uses up no random numbers.
func (g *Goroutine) isHidden() bool { return g.printing > 0 && live.policy.hidesPrinting() }

// candidates describes a set of goroutines: the waiters of a channel, the waiters of a sync.Cond,
// or all that pass a test. It is a plain value, because a closure for each channel operation would
// have to be allocated.
type candidates struct {
	queue
	channel *channel
	test    func(*Goroutine) bool
	passed  map[*Goroutine]bool // These goroutines no longer count as candidates.
}

func (c *candidates) has(g *Goroutine) bool {
	switch {
	case c.passed != nil && c.passed[g]:
		return false
	case c.test != nil:
		return c.test(g)
	case c.channel != nil:
		return g.caseOn(c.channel, c.isSend) >= 0
	}
	return g.on == c.point
}

func (c candidates) first() *Goroutine { return live.policy.first(c) }

func longestWaiting(isMeant func(*Goroutine) bool) (best *Goroutine) {
	for _, g := range live.all {
		if (best == nil || g.ticket < best.ticket) && isMeant(g) {
			best = g
		}
	}
	return best
}
