// How the scheduler puts its choices to package choice.

package sched

import (
	"runtime"
	"time"

	"scrutineer/choice"
)

// Choose returns the place of one of n candidates. The usual one has the place 0.
func Choose(kind choice.Kind, n int) int { return chooseIn(kind.Group(), kind, n) }

func chooseIn(group choice.Group, kind choice.Kind, n int) int {
	if Live.isEnding {
		return 0
	} else if Live.number == 0 && choice.Table[kind].Treatment == choice.Preemption {
		if Live.Choices.Choose(choice.Start, n); Live.Choices.Stalls {
			return 0
		}
		group, kind = choice.StartOrder.Group(), choice.StartOrder
	}
	return Live.Choices.ChooseIn(group, kind, n)
}

// ChooseAt is Choose for a choice that comes between two turns, where no line runs.
func ChooseAt(site *Site, kind choice.Kind, n int) int {
	Live.lastChoice = site
	return Choose(kind, n)
}

// meet says that the running code has come to a fixed choice with several candidates.
func meet(kind choice.Kind) {
	if me != outside {
		Choose(kind, 2)
	}
}

// A visit counts how often a goroutine has come to one choice in this step.
type visit struct {
	site  *Site
	group choice.Group
	kind  choice.Kind
	count int
	first time.Duration
}

const (
	// A loop that sleeps and polls comes to the same place hundreds of times in a step.
	visitsMax = 2
	// A loop in which no time passes mostly has other work in each turn.
	quickVisitsMax = 8
)

func (g *Goroutine) visit(kind choice.Kind) *visit {
	if g.step != Live.number {
		g.step, g.visits = Live.number, g.visits[:0]
	}
	site, group := g.site(), kind.Group()
	for i := range g.visits {
		// The numbers of stored traces need the kinds of an old group to share their count.
		if v := &g.visits[i]; v.site == site && v.group == group &&
			(group < choice.Third || v.kind == kind) {
			v.count++
			return v
		}
	}
	g.visits = append(g.visits, visit{site, group, kind, 1, Live.Now})
	return &g.visits[len(g.visits)-1]
}

// choose is Choose for a choice that the goroutine may come to again and again.
func (g *Goroutine) choose(kind choice.Kind, n int) int {
	if n < 2 || g == outside || IsTimeReal() || Live.way.IsRepeated ||
		kind.Group() > choice.First && (g.repeatsIn == Live.number && Live.number > 0 || g.Hurries) {
		return 0
	}
	v := g.visit(kind)
	switch Live.lastChoice = v.site; {
	case v.count <= visitsMax:
		return Choose(kind, n)
	case v.first != Live.Now:
		return 0
	case v.count <= quickVisitsMax:
		return chooseIn(choice.Last, kind, n)
	}
	return Choose(choice.Surplus, n)
}

// choose returns one of the goroutines that are meant. `usual` is one of them.
func (q queue) choose(kind choice.Kind, usual *Goroutine, isMeant func(*Goroutine) bool,
) *Goroutine {
	if IsTimeReal() || Live.way.IsRepeated {
		return usual
	}
	count := 0
	for _, g := range Live.all {
		if isMeant(g) {
			count++
		}
	}
	place := usual.choose(kind, count)
	if place == 0 {
		return usual
	}
	chosen, isPassed := usual, map[*Goroutine]bool{}
	for ; place > 0; place-- {
		isPassed[chosen] = true
		chosen = q.first(func(g *Goroutine) bool { return isMeant(g) && !isPassed[g] })
	}
	Say(chosen.name() + " overtakes " + usual.name() + " at " + usual.Where())
	return chosen
}

// Reading the lines of a stack takes long, and the same few stacks come again and again.
var placesOfStacks = map[[16]uintptr]string{}

func placeOfChoice() string {
	place := ""
	if me != outside {
		var counters [16]uintptr
		runtime.Callers(3, counters[:])
		isKnown := false
		if place, isKnown = placesOfStacks[counters]; !isKnown {
			if lines := usersLines(stack()); len(lines) > 0 {
				place = linesText(lines[:1])
			}
			placesOfStacks[counters] = place
		}
	}
	if site := Live.lastChoice; place == "" && site != nil && site.Order > 0 {
		return site.Where
	}
	return place
}
