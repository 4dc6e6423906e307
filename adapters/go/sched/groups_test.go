package sched

import "testing"

// beat starts a goroutine of the group that waits for ever, and returns it.
func beat(group *Group, wait func()) (g *Goroutine) {
	step(Way{}, func() {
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
	me.Calls = "Beat"
	Park(nil)
}

func startWith(group *Group) { start(func() { Roots = []Global{{"group", group}} }) }

func passesWait(group *Group) (hasPassed bool) {
	step(Way{}, func() {
		group.Wait()
		hasPassed = true
	})
	return hasPassed
}

func TestAGroupOfFrozenGoroutinesHasFewStatesAndStillBlocks(t *testing.T) {
	group, states := new(Group), map[string]bool{}
	startWith(group)
	for k := 0; k < 9; k++ {
		beat(group, waitForReply).Freeze()
		states[State()] = true
	}
	expect(t, len(states), lostMin)
	last := beat(group, waitForReply)
	without := State(last)
	step(Way{}, func() { last.Wake("") })
	expect(t, State(), without) // so an idle reply is taken back
	expect(t, passesWait(group), false)
}

func TestAGroupOfLeakedGoroutinesHasFewStatesAndStillBlocks(t *testing.T) {
	group, states := new(Group), map[string]bool{}
	startWith(group)
	for k := 0; k < 9; k++ {
		beat(group, func() { send(make(chan int), 1) })
		states[State()] = true
	}
	expect(t, len(states), lostMin)
	expect(t, passesWait(group), false)
}

func TestAGroupCountsExactlyWhileItMayComeToZero(t *testing.T) {
	group := new(Group)
	startWith(group)
	first, second := beat(group, waitForReply), beat(group, waitForReply)
	without := State(first)
	step(Way{}, func() { first.Wake("") })
	expect(t, State() == without, false)
	step(Way{}, func() { second.Wake("") })
	expect(t, passesWait(group), true)
}

func TestADoneOnBehalfOfFrozenGoroutinesCountsAndGetsARemark(t *testing.T) {
	for count := 1; count <= lostMin; count++ {
		group := new(Group)
		startWith(group)
		for k := 0; k < count; k++ {
			beat(group, waitForReply).Freeze()
		}
		step(Way{}, func() { group.Add(-count) })
		expect(t, len(Live.Bounds) > 0, count == lostMin)
		expect(t, passesWait(group), true)
	}
}

func TestAnUnawaitedGroupHasOneStateButStillPanicsAndRefusesAWait(t *testing.T) {
	group := new(Group)
	group.SetUnawaited()
	startWith(group)
	first := State()
	for k := 0; k < 3; k++ {
		beat(group, waitForReply).Freeze()
		expect(t, State(), first)
	}
	expect(t, passesWait(group), false)
	expect(t, Live.Unsupported != "", true)

	group = new(Group)
	group.SetUnawaited()
	startWith(group)
	g := beat(group, waitForReply)
	before := State()
	step(Way{}, func() { group.Add(-1) })
	expect(t, State() == before, false)
	step(Way{}, func() { g.Wake("") })
	expect(t, Live.Panic != "", true)
}
