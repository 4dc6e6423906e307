// A busy loop may never end. A search reports one that has shut the whole node out of its lock. A
// simulation names each loop that no clock can end, and Scrutineer watches what becomes of it.

package sched

import (
	"scrutineer/clock"
	"scrutineer/lists"
	"scrutineer/program"
	"scrutineer/state"
	"scrutineer/trail"
)

// A busyLoop describes what a goroutine has done since it last really waited or rested.
type busyLoop struct {
	kind              loopKind
	rests             int // The loop has rested this often since it last read the clock.
	clockReads, races int
	before            snapshot // A probe takes this one iteration before it judges.
}

type loopKind uint8

const (
	unprobed loopKind = iota
	atWork            // An iteration changes the node.
	polling           // An iteration changes nothing, or reads the clock.
	passive           // It also reads only plain variables, under a lock.
)

type snapshot struct {
	state                    string
	polls, clockReads, races int
}

// IsDeepInLoop reports whether a busy loop repeats itself. A trace leaves its assignments out, since
// it would have to dump the node for each one.
func IsDeepInLoop() bool {
	const firstMax, laterMax = 2000, 20
	return me.iterations > firstMax || me.loop.rests > 0 && me.iterations > laterMax
}

// probesLoop reports whether the loop should go on without a rest. One more iteration shows whether
// it is passive, or at work. Frequent rests would make a loop at work far too slow.
func (g *Goroutine) probesLoop() bool {
	l := &g.loop
	_, isSearch := live.policy.(canonical)
	mayBePassive := isSearch && len(g.locks) > 0
	mayWork := g.iterations <= iterationsMax && l.kind != polling
	if !mayBePassive && !mayWork {
		return false
	}
	before, now := l.before, snapshot{polls: g.polls, clockReads: l.clockReads, races: l.races}
	Outside(func() { now.state = state.TextWithRoots(g.Task()) })
	switch l.before = (snapshot{}); {
	case before.state == "":
		l.before = now
		return true
	case mayBePassive && now.state == before.state && now.polls == before.polls &&
		now.races == before.races:
		l.kind = passive
	case now.state == before.state || now.clockReads != before.clockReads:
		l.kind = polling
	case mayWork:
		l.kind = atWork
	default:
		l.kind = unprobed
	}
	return l.kind == atWork
}

// mayEndByClock also thinks of a loop that polls a context, or the channel of a timer.
func (g *Goroutine) mayEndByClock() bool {
	for _, one := range clock.Running() {
		t := one.Alarm.(alarm).timer
		mayCome := t.context != nil || t.channel != nil && len(t.channel.queue) == 0
		if mayCome && g.polls > 0 && t.waiter() == nil {
			return true
		}
	}
	return g.loop.clockReads > 0
}

func (g *Goroutine) blocksOthers() bool {
	for _, other := range live.all {
		if other.lock != nil && lists.Has(other.lock.blockers(other.reads), g) {
			return true
		}
	}
	return false
}

// endlessLoop describes a passive loop that holds a lock, if all other goroutines wait for a lock
// or for each other. A message could end that loop only by a data race. Otherwise it returns "".
func endlessLoop() string {
	var stuck *Goroutine
	for _, g := range live.all {
		if g.isResting && g.loop.kind == passive && stuck == nil {
			stuck = g
		} else if g.Calls != nil || g.IsPreempted() {
			return ""
		}
	}
	if stuck == nil || !stuck.blocksOthers() {
		return ""
	}
	for _, t := range clock.Running() {
		if t.IsAwaited() && t != &stuck.sleep.Timer {
			return ""
		}
	}
	if line, isKnown := stuck.site().Line(); isKnown {
		trail.AddEvent(trail.SourceEvent{Text: "spins for ever", Line: line, Quiet: true})
	}
	return "a loop spins for ever while it holds a lock at " + stuck.Where()
}

// A Spin is an element of the member `spins` of a simulation's answer.
type Spin struct {
	program.Line
	Blocks bool `json:"blocks"`
}

// Spinning lists the busy loops that no clock can end.
func Spinning() (all []Spin) {
	for _, g := range live.all {
		if g.isResting && g.loop.rests > 0 {
			if line, isKnown := g.usersSite().Line(); isKnown {
				all = append(all, Spin{line, g.blocksOthers()})
			}
		}
	}
	return all
}
