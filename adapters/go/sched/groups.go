// A goroutine that is frozen or dead never calls Done. Its wait group then never reaches zero, and
// a count that grew at each heartbeat would make the search endless. So the state only says that
// the group is stuck. Wait and Done always use the real count.
//
// If nothing ever waits for a group, the state keeps only enough to predict a negative count.
//
// To know which goroutine owes a Done, we give goroutines *shares* of the count. Add gives shares
// to its caller, and each go statement before the caller's next wait passes one to the child.

package sched

import (
	"scrutineer/program"
	"scrutineer/state"
	"scrutineer/step"
)

// A group counts as stuck from this many lost shares on. A single share may well be with the wrong
// goroutine, and cannot make a count grow for ever.
const lostMin = 2

// A Group implements sync.WaitGroup. The state shows only its first four fields.
type Group struct {
	count   int // This count excludes the shares if the group is stuck or unawaited.
	mark    state.WaitPoint
	isStuck bool
	// A Done has taken another goroutine's share, so a later Done may find the count at zero.
	isIrregular bool

	isUnawaited bool `state:"-"`
	all         int  `state:"-"` // A real WaitGroup would have this count.
	held        int  `state:"-"` // Goroutines that may still run hold this many shares.
	lost        int  `state:"-"` // Goroutines that never run again hold this many shares.
}

type share struct {
	group *Group
	count int
	isNew bool // The share's goroutine has not waited since its Add.
}

// Add implements WaitGroup.Add.
func (w *Group) Add(delta int) {
	if w.all += delta; delta > 0 {
		me.receive(share{w, delta, true})
	} else {
		w.takeBack(-delta)
	}
	if w.show(); w.all < 0 {
		panic("sync: negative WaitGroup counter")
	} else if w.all == 0 {
		WakeAll(&w.mark)
	}
}

// Wait implements WaitGroup.Wait.
func (w *Group) Wait() {
	if w.isUnawaited {
		RefuseSearch("nothing seemed to call this Wait, so the state lacks the count of its group; " +
			"name this function in the adapter, as in _ = (*Node).Close")
	}
	if w.all > 0 {
		await(&w.mark, "a sync.WaitGroup")
	}
}

// SetUnawaited promises that no Wait will come.
func (w *Group) SetUnawaited() { w.isUnawaited = true }

// show updates the fields that the state shows.
func (w *Group) show() {
	hidesShares := w.isUnawaited && !w.isIrregular
	if w.count, w.isStuck = w.all, w.lost >= lostMin && !hidesShares; w.isStuck || hidesShares {
		w.count -= w.held + w.lost
	}
}

// takeBack removes shares for a Done. It takes the caller's shares first, then the part of the
// count that belongs to nobody, and then the shares of other goroutines.
func (w *Group) takeBack(count int) {
	if me.giveUp(w, count); w.isUnawaited && w.held+w.lost > w.all {
		w.isIrregular = true
	}
	for i := 0; i < len(live.all) && w.held+w.lost > w.all; i++ {
		live.all[i].giveUp(w, w.held+w.lost-w.all)
	}
	if w.lost > w.all && w.all >= 0 {
		if (w.isStuck || w.isUnawaited) && !live.isEnding {
			step.Bound("the state lacks the count of a sync.WaitGroup, since its Done at " +
				program.Caller() + " seemed to belong to a goroutine that never runs again")
		}
		w.lost = 0
	}
}

func (g *Goroutine) receive(s share) {
	if g == outside || g == loader { // These two outlive every group.
		return
	}
	s.group.held += s.count
	for i := range g.shares {
		if own := &g.shares[i]; own.group == s.group && own.isNew == s.isNew {
			own.count += s.count
			return
		}
	}
	g.shares = append(g.shares, s)
}

// giveUp drops up to `count` of the goroutine's shares of the group, the newest first.
func (g *Goroutine) giveUp(w *Group, count int) {
	for i := len(g.shares) - 1; i >= 0 && count > 0; i-- {
		if s := &g.shares[i]; s.group == w && s.count > count {
			s.count, w.held, count = s.count-count, w.held-count, 0
		} else if s.group == w {
			w.held, count = w.held-s.count, count-s.count
			g.shares = append(g.shares[:i], g.shares[i+1:]...)
		}
	}
}

func (g *Goroutine) handSharesTo(child *Goroutine) {
	for i := len(g.shares) - 1; i >= 0; i-- {
		if s := g.shares[i]; s.isNew {
			g.giveUp(s.group, 1)
			child.receive(share{s.group, 1, false})
		}
	}
}

// keepShares is called before each wait. Later children get none of the present shares.
func (g *Goroutine) keepShares() {
	for i := range g.shares {
		g.shares[i].isNew = false
	}
}

// endShares is called when the goroutine will not run again. If it has returned, its shares are not
// lost, because another goroutine may call Done for it.
func (g *Goroutine) endShares() {
	for _, s := range g.shares {
		if s.group.held -= s.count; !g.isDone {
			s.group.lost += s.count
		}
		s.group.show()
	}
	g.shares = nil
}

// dropSharesOfDead ends the shares of goroutines that nothing can wake. Finding them takes a dump,
// so it looks only when a leak is likely: while a send waits, or after a goroutine was dropped.
func dropSharesOfDead() {
	isDue := false
	for _, g := range live.all {
		if len(g.shares) > 0 && g.mayBeDead() {
			isDue = isDue || step.Current.Abandons || len(g.cases) == 1 && g.cases[0].isSend
		}
	}
	if !isDue {
		return
	}
	state.FindDeadTasks()
	for _, g := range live.all {
		if g.isDead {
			g.endShares()
		}
	}
}

// mayBeDead reports whether only another goroutine could end the wait.
func (g *Goroutine) mayBeDead() bool {
	return (g.cases != nil || g.on != nil) && g.Calls == nil && g.lock == nil && !g.waitsForTimer()
}
