// A step is one event of a node. It has choices, which are its races, and bounds.

package sched

import (
	"sort"
	"time"

	"scrutineer/choice"
)

// Step is what the current event has met.
type Step struct {
	Choices       choice.Step
	Writes, Dials int      // that could have failed
	Failure       string   // the one that has
	Bounds        []string // what was cut
	Abandons      bool     // a call or a goroutine was dropped, where real code would go on
	Trail         []string // what has happened, while Watching
	Deeds         []Deed   // and where; also where a step has panicked
	Draws

	births     []*Site
	callbacks  []*Site
	way        Way
	seen       observation
	lastChoice *Site
	givesWay   *Goroutine // see giveWay
	number     int        // 0 for the start
	loopTurns  int
	turnsMax   int // 0: no limit
}

// A Way says how a step is to differ from the usual one. The numbers count from 1.
type Way struct {
	Choice       choice.Way
	Fault        Fault
	FaultAt      int
	CountsFaults bool // a replay need not, and it names no fixed choice
	IsRepeated   bool // the step takes no preemption, and nobody asks for their number
}

// BeginStep begins the next event of a node. The start is the first.
func BeginStep(isStart bool, way Way) {
	Live.Step = Step{way: way, number: Live.number + 1, turnsMax: 20000}
	if Live.Choices.Way = way.Choice; way.CountsFaults {
		Live.Choices.Place = placeOfChoice
	}
	if isStart {
		Live.number = 0
	}
}

// EndStep looks for a deadlock, and keeps equal goroutines from piling up.
func EndStep(twinsMax int) {
	letIntrudersRun()
	if !Live.IsOver() {
		Live.Panic = deadlock()
	}
	if !Live.IsOver() && Live.number > 0 && !IsTimeReal() && mayHaveTwins() {
		freezeTwins(twinsMax)
	}
	if !Live.IsOver() && !IsTimeReal() {
		dropSharesOfDead()
	}
}

// Bound says that this step has cut behaviour.
func Bound(text string) {
	place := sort.SearchStrings(Live.Bounds, text)
	if place == len(Live.Bounds) || Live.Bounds[place] != text {
		Live.Bounds = append(Live.Bounds, text)
		sort.Strings(Live.Bounds)
	}
}

// Abandon is Bound for a step that drops a call, or stops a goroutine for good.
func Abandon(text string) {
	Live.Abandons = true
	Bound(text)
}

// Remark is Bound for what real code does too, though hardly on purpose. Real time goes on.
func Remark(text string) {
	if !IsTimeReal() {
		Bound(text)
	}
}

// Poll says that the running goroutine has looked at something that others change.
func Poll() { me.polls++ }

// Spins comes in each turn of a loop that may be a busy wait. It says whether the loop should rest.
func Spins() bool {
	g := me
	g.turns++
	Live.loopTurns++
	const pollingTurnsMax, turnsMax = 20, 10000
	isPolling := g.turns > pollingTurnsMax && g.polls > pollingTurnsMax && len(g.locks) == 0
	return (isPolling || g.turns > turnsMax) && g != outside
}

// Rest waits until another goroutine has run, or time has passed.
func Rest() {
	g := me
	g.isResting = true
	if Tick > 0 {
		sleep(Tick)
	} else {
		sleep(time.Millisecond)
	}
	g.isResting = false
}

func wakeResting() {
	for _, g := range Live.all {
		if g.isResting {
			g.Wake("")
		}
	}
}

// A cheap test, since every step of a replay makes it. A pile grows only by a birth at its place.
func mayHaveTwins() bool {
	for i, g := range Live.all {
		isYoungest := i+1 == len(Live.all) || Live.all[i+1].born != g.born
		if isYoungest && Live.hasBorn(g.born) && hasEqualOutlines(Live.all[:i+1], g.born) {
			return true
		}
	}
	return false
}

func (s *Step) hasBorn(site *Site) bool {
	for _, one := range s.births {
		if one == site {
			return true
		}
	}
	return false
}

// The goroutines of this place are the last of the list.
func hasEqualOutlines(all []*Goroutine, born *Site) bool {
	for i := len(all) - 1; i > 0 && all[i].born == born; i-- {
		for k := i - 1; k >= 0 && all[k].born == born; k-- {
			g, older := all[i], all[k]
			if g.mayFreeze() && older.mayFreeze() && older.birthStep < Live.number &&
				g.site() == older.site() && g.outline() == older.outline() {
				return true
			}
		}
	}
	return false
}

// A pool of workers is born at the start. Calls and handlers have bounds of their own.
func (g *Goroutine) mayFreeze() bool {
	return g.birthStep > 0 && !g.isDead && g.Calls == "" && g.Serves == ""
}

// Code may start a goroutine for each heartbeat, and then no search would end. Equal goroutines
// that wait for a timer act as one, but others may each carry a vote.
func freezeTwins(twinsMax int) {
	parts := new(dumper).everything(nil)
	users := map[target]int{}
	for _, one := range parts {
		for _, reached := range one.targets {
			users[reached]++
		}
	}
	for i, one := range parts {
		younger := 0
		for _, other := range parts[i+1:] {
			if one.isTwinOf(other, users) {
				younger++
			}
		}
		g := one.goroutine
		if g == nil || !g.mayFreeze() || g.birthStep == Live.number || !Live.hasBorn(g.born) {
			continue
		}
		if younger > 0 && (younger >= twinsMax || g.waitsForTimer()) {
			Abandon("equal goroutines pile up at " + g.Where() + ", so the oldest never runs again")
			g.Freeze()
		}
	}
}

// Two parts may look alike, and yet each wait for a partner of its own.
func (p part) isTwinOf(other part, users map[target]int) bool {
	if p.text != other.text || len(p.targets) != len(other.targets) {
		return false
	}
	for i, own := range p.targets {
		if its := other.targets[i]; own != its && users[own]+users[its] > 2 {
			return false
		}
	}
	return true
}
