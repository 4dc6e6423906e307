// This file offers the scheduler's choices to the search, and limits them in loops.

package sched

import (
	"time"

	"scrutineer/choice"
	"scrutineer/clock"
	"scrutineer/program"
	"scrutineer/step"
	"scrutineer/trail"
)

// MeetFixed reports that the running code has met a choice of which the search tries only one side.
func MeetFixed(kind choice.Kind) {
	if me != outside {
		step.Choose(kind, 2)
	}
}

// A visit counts how often a goroutine has met one choice in this step.
type visit struct {
	site  *program.Site
	group choice.Group
	kind  choice.Kind
	count int
	first time.Duration
}

const (
	// visitsMax limits a loop that sleeps and polls, which meets a choice hundreds of times.
	visitsMax = 2
	// quickVisitsMax limits a loop in which no time passes. Its iterations mostly differ.
	quickVisitsMax = 8
)

func (g *Goroutine) visit(kind choice.Kind) *visit {
	if g.visitsStep != step.Current.Number {
		g.visitsStep, g.visits = step.Current.Number, g.visits[:0]
	}
	site, group := g.site(), kind.Group()
	for i := range g.visits {
		// The kinds in each of the first two groups share one count.
		if v := &g.visits[i]; v.site == site && v.group == group &&
			(group < choice.Third || v.kind == kind) {
			v.count++
			return v
		}
	}
	g.visits = append(g.visits, visit{site, group, kind, 1, clock.SinceEpoch()})
	return &g.visits[len(g.visits)-1]
}

// choose is like step.Choose, but offers preemptions only at the goroutine's first few visits.
func (g *Goroutine) choose(kind choice.Kind, n int) int {
	if n < 2 || g == outside || step.Current.Options.SkipsChoices {
		return 0
	}
	isRepetition := g.repeatsIn == step.Current.Number && !step.IsStart()
	if kind.Group() > choice.First && (isRepetition || g.Hurries) {
		return 0
	}
	v := g.visit(kind)
	switch step.Current.ChoiceSite = v.site; {
	case v.count <= visitsMax:
		return step.Choose(kind, n)
	case v.first != clock.SinceEpoch():
		return 0
	case v.count <= quickVisitsMax:
		return step.ChooseIn(choice.Last, kind, n)
	}
	return step.Choose(choice.Surplus, n)
}

// choose offers preemptions in which another candidate overtakes the usual one.
func (c candidates) choose(kind choice.Kind, usual *Goroutine) *Goroutine {
	if step.Current.Options.SkipsChoices {
		return usual
	}
	count := 0
	for _, g := range live.all {
		if c.has(g) {
			count++
		}
	}
	index := usual.choose(kind, count)
	if index == 0 {
		return usual
	}
	chosen := usual
	for c.passed = map[*Goroutine]bool{}; index > 0; index-- {
		c.passed[chosen] = true
		chosen = c.first()
	}
	trail.Say(chosen.name() + " overtakes " + usual.name() + " at " + usual.Where())
	return chosen
}

func placeOfChoice() (place string) {
	if me != outside {
		place = program.UsersLine()
	}
	if site := step.Current.ChoiceSite; place == "" && site != nil && site.IsInSource() {
		return site.Where
	}
	return place
}

// An openDraw is a choice whose candidates are inputs of the node.
type openDraw struct {
	values int
	chosen int `state:"-"`
}

var draws = &program.Site{Where: "a random draw", Names: []string{"draw"}}

// AwaitDraw returns a number below `values`, and the search tries each one. The goroutine waits
// until an input brings the number. No time passes meanwhile.
func AwaitDraw(kind choice.Kind, values int) int {
	if values < 2 {
		return 0
	}
	g, draw, wasFresh := me, &openDraw{values: kind.Inputs(values)}, me.isFresh
	frame := Enter()
	defer frame.Leave()
	frame.Site, frame.Variables = draws, append(frame.Variables, draw) // At may skip the variable.
	Park(nil)
	g.isFresh = wasFresh
	return draw.chosen
}

func (g *Goroutine) isDrawing() bool {
	return g.isParked && g.thread.depth > 0 && g.thread.frames[g.thread.depth-1].Site == draws
}

func nextDraw() (*Goroutine, *openDraw) {
	g := candidates{test: (*Goroutine).isDrawing}.first()
	if g == nil {
		return nil, nil
	}
	return g, g.thread.frames[g.thread.depth-1].Variables[0].(*openDraw)
}

// DrawValues returns how many values the next open draw has, or 0 if none is open.
func DrawValues() int {
	if g, draw := nextDraw(); g != nil {
		return draw.values
	}
	return 0
}

// CompleteDraw gives the next open draw its value.
func CompleteDraw(value int) {
	if g, draw := nextDraw(); g != nil && value < draw.values {
		draw.chosen = value
		g.Wake("")
	}
}
