package sched

import (
	"testing"

	"scrutineer/node"
	"scrutineer/state"
	"scrutineer/step"
)

// beat starts a goroutine of the group that waits for ever, and returns it.
func beat(group *Group, wait func()) (g *Goroutine) {
	nextStep(func() {
		group.Add(1)
		spawn(1, func() {
			defer group.Add(-1)
			g = me
			wait()
		})
	})
	return g
}

func waitForReply() {
	me.Calls = &Call{Key: "Beat"}
	Park(nil)
}

func startWith(group *Group) { start(func() { state.AddRoot("group", group) }) }

func passesWait(group *Group) (hasPassed bool) {
	nextStep(func() {
		group.Wait()
		hasPassed = true
	})
	return hasPassed
}

func TestAGroupOfFrozenGoroutinesHasFewStatesAndStillBlocks(t *testing.T) {
	group, states := new(Group), map[string]bool{}
	startWith(group)
	for k := 0; k < 9; k++ {
		beat(group, waitForReply).freeze()
		states[state.Text()] = true
	}
	expect(t, len(states), lostMin)
	last := beat(group, waitForReply)
	without := state.Text(last.Task())
	nextStep(func() { last.Wake("") })
	expect(t, state.Text(), without) // The equal states let the server undo an idle reply.
	expect(t, passesWait(group), false)
}

func TestAGroupOfLeakedGoroutinesHasFewStatesAndStillBlocks(t *testing.T) {
	group, states := new(Group), map[string]bool{}
	startWith(group)
	for k := 0; k < 9; k++ {
		beat(group, func() { send(make(chan int), 1) })
		states[state.Text()] = true
	}
	expect(t, len(states), lostMin)
	expect(t, passesWait(group), false)
}

func TestAGroupCountsExactlyWhileItMayComeToZero(t *testing.T) {
	group := new(Group)
	startWith(group)
	first, second := beat(group, waitForReply), beat(group, waitForReply)
	without := state.Text(first.Task())
	nextStep(func() { first.Wake("") })
	expect(t, state.Text() == without, false)
	nextStep(func() { second.Wake("") })
	expect(t, passesWait(group), true)
}

func TestADoneOnBehalfOfFrozenGoroutinesCountsAndGetsARemark(t *testing.T) {
	for count := 1; count <= lostMin; count++ {
		group := new(Group)
		startWith(group)
		for k := 0; k < count; k++ {
			beat(group, waitForReply).freeze()
		}
		nextStep(func() { group.Add(-count) })
		expect(t, len(step.Current.Bounds) > 0, count == lostMin)
		expect(t, passesWait(group), true)
	}
}

func TestAnUnawaitedGroupHasOneStateButStillPanicsAndRefusesAWait(t *testing.T) {
	group := new(Group)
	group.SetUnawaited()
	startWith(group)
	first := state.Text()
	for k := 0; k < 3; k++ {
		beat(group, waitForReply).freeze()
		expect(t, state.Text(), first)
	}
	expect(t, passesWait(group), false)
	expect(t, node.Ending() != "", true)

	group = new(Group)
	group.SetUnawaited()
	startWith(group)
	g := beat(group, waitForReply)
	before := state.Text()
	nextStep(func() { group.Add(-1) })
	expect(t, state.Text() == before, false)
	nextStep(func() { g.Wake("") })
	expect(t, node.Current.Panic != "", true)
}
