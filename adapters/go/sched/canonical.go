package sched

import (
	"scrutineer/choice"
	"scrutineer/lists"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/state"
	"scrutineer/step"
)

// canonical is the policy of a search. The node's state alone decides which goroutine runs next,
// unless a preemption picks another. If goroutines pile up without limit, the policy stops the
// oldest for good, so that the search can end. The report says so.
type canonical struct{}

func (c canonical) next() *Goroutine { return c.first(candidates{test: canRun}) }

// first serves a queue in its order, and goroutines outside the queue afterwards. The state lacks
// their age, so their origins decide, and then their variables.
func (canonical) first(among candidates) (best *Goroutine) {
	if among.point != nil {
		isQueued := func(g *Goroutine) bool { return among.has(g) && g.isIn(among.queue) }
		if best = longestWaiting(isQueued); best != nil {
			return best
		}
	}
	least := ""
	for _, g := range live.all {
		if best != nil && g.origin != best.origin {
			break
		} else if !among.has(g) {
			continue
		} else if best == nil {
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

func (g *Goroutine) outline() string { return state.Outline(g.Task()) }

// winsTie compares what two goroutines with the same outline point to. Their age may decide only if
// it follows from the state, that is, if both began in the start or both in this step.
func (g *Goroutine) winsTie(older *Goroutine) bool {
	if g.startStep == 0 || older.startStep == step.Current.Number {
		return false
	}
	return state.TextOfTask(g.Task()) < state.TextOfTask(older.Task())
}

func (canonical) selectCase(ready int) int { return me.choose(choice.SelectCase, ready) }

func (canonical) orderEntries(entries []state.Entry) {
	if len(entries) > 1 {
		MeetFixed(choice.MapOrder)
	}
}

func (canonical) isPromised(*RWMutex, bool) bool { return false }
func (canonical) wakeWaiters(m *RWMutex)         { WakeAll(&m.point) }
func (canonical) hidesPrinting() bool            { return false }
func (canonical) remark(text string)             { step.Bound(text) }

func (canonical) cutsEndlessStep(g *Goroutine, switches int) bool {
	if switches != live.switchesMax || switches == 0 {
		return false
	}
	node.MarkUnsupported(g.Where() + ": goroutines wake each other for ever; " +
		"let one of them sleep, or wait for a message")
	return true
}

func (canonical) drop(g *Goroutine, why string) bool {
	step.Abandon(why)
	g.freeze()
	return true
}

// freeze takes a waiting goroutine out of the state, as if it never ran again.
func (g *Goroutine) freeze() {
	if g.sleep != nil {
		g.sleep.Stop()
	}
	g.endShares()
	live.all, live.frozen = lists.Without(live.all, g), append(live.frozen, g)
}

func (canonical) prune(duplicatesMax int) {
	if !step.IsStart() && mayHaveDuplicates() {
		dropDuplicates(duplicatesMax)
	}
	if !node.IsOver() {
		dropSharesOfDead()
	}
}

// mayHaveDuplicates must be cheap, because every step of a replay calls it. Only a site that has
// started a goroutine in this step can have a new duplicate.
func mayHaveDuplicates() bool {
	for i, g := range live.all {
		isYoungest := i+1 == len(live.all) || live.all[i+1].origin != g.origin
		if isYoungest && lists.Has(live.starts, g.origin) &&
			hasEqualOutlines(live.all[:i+1], g.origin) {
			return true
		}
	}
	return false
}

// hasEqualOutlines compares the goroutines of one origin, which must be the last in the list.
func hasEqualOutlines(all []*Goroutine, origin *program.Site) bool {
	for i := len(all) - 1; i > 0 && all[i].origin == origin; i-- {
		for k := i - 1; k >= 0 && all[k].origin == origin; k-- {
			g, older := all[i], all[k]
			if g.mayFreeze() && older.mayFreeze() && older.startStep < step.Current.Number &&
				g.site() == older.site() && g.outline() == older.outline() {
				return true
			}
		}
	}
	return false
}

// mayFreeze spares the goroutines of the start, such as a pool of workers. It also spares calls and
// handlers, which have bounds of their own.
func (g *Goroutine) mayFreeze() bool {
	return g.startStep > 0 && !g.isDead && g.Calls == nil && g.Serves == nil
}

// dropDuplicates is for code that starts a goroutine at each heartbeat, whose search would never
// end. Equal goroutines that wait for a timer act as one. Others may each carry a vote, so
// duplicatesMax of them stay.
func dropDuplicates(duplicatesMax int) {
	state.CountDuplicates(func(task state.Task, younger int) {
		g := goroutineOf(task)
		if g == nil || !g.mayFreeze() || g.startStep == step.Current.Number ||
			!lists.Has(live.starts, g.origin) {
			return
		}
		if younger > 0 && (younger >= duplicatesMax || g.waitsForTimer()) {
			g.Drop("equal goroutines pile up at " + g.Where() + ", so the oldest never runs again")
		}
	})
}
