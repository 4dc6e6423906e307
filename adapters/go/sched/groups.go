// Wait groups.
//
// A goroutine that the runtime freezes or drops never calls Done. Its group then never comes to
// zero, and a count that grew at each heartbeat would give a search no end. So the state says only
// that such a group is stuck. Wait and Done always go by the real count.
//
// Of a group for which nothing waits, the state has only what a negative count would follow from.
//
// To know which groups a goroutine would have served, it has shares of them. Add gives them to its
// caller, and each `go` before the caller's next wait hands one on.

package sched

// One share may well be with the wrong goroutine, and cannot make a count grow without end.
const lostMin = 2

// A Group is a sync.WaitGroup. The state has only its first four fields.
type Group struct {
	count   int // if it is stuck or unawaited, without the shares
	mark    Mark
	isStuck bool `state:"omitzero"`
	// A Done has taken the share of another goroutine, so a later one may find the count at zero.
	isIrregular bool `state:"omitzero"`

	isUnawaited bool `state:"-"`
	all         int  `state:"-"` // the real count
	held        int  `state:"-"` // the shares of goroutines that may still run
	lost        int  `state:"-"` // the shares of the others
}

type share struct {
	group *Group
	count int
	isNew bool // its goroutine has not waited since its Add
}

// Add is that of sync.WaitGroup.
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

// Wait is that of sync.WaitGroup.
func (w *Group) Wait() {
	if w.isUnawaited {
		Refuse("nothing seemed to call this Wait, so the state lacks the count of its group; " +
			"name this function in the adapter, as in _ = (*Node).Close")
	}
	if w.all > 0 {
		Await(&w.mark, "a sync.WaitGroup")
	}
}

// SetUnawaited says that no Wait will come.
func (w *Group) SetUnawaited() { w.isUnawaited = true }

func (w *Group) show() {
	hidesShares := w.isUnawaited && !w.isIrregular
	if w.count, w.isStuck = w.all, w.lost >= lostMin && !hidesShares; w.isStuck || hidesShares {
		w.count -= w.held + w.lost
	}
}

// takeBack prefers the caller's own shares, and then those that nobody has.
func (w *Group) takeBack(count int) {
	if me.giveUp(w, count); w.isUnawaited && w.held+w.lost > w.all {
		w.isIrregular = true
	}
	for i := 0; i < len(Live.all) && w.held+w.lost > w.all; i++ {
		Live.all[i].giveUp(w, w.held+w.lost-w.all)
	}
	if w.lost > w.all && w.all >= 0 {
		if (w.isStuck || w.isUnawaited) && !Live.isEnding {
			Bound("the state lacks the count of a sync.WaitGroup, since its Done at " + Caller() +
				" seemed to belong to a goroutine that never runs again")
		}
		w.lost = 0
	}
}

func (g *Goroutine) receive(s share) {
	if g == outside || g == loader { // these outlive the group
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

// giveUp drops up to so many shares of the group, the newest first.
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

// keepShares comes before each wait.
func (g *Goroutine) keepShares() {
	for i := range g.shares {
		g.shares[i].isNew = false
	}
}

// endShares comes when the goroutine will not run again. If it has ended, another may call Done.
func (g *Goroutine) endShares() {
	for _, s := range g.shares {
		if s.group.held -= s.count; !g.isDone {
			s.group.lost += s.count
		}
		s.group.show()
	}
	g.shares = nil
}

// The state lacks a goroutine that waits for what nobody else reaches. Only a dump finds these, so
// this looks only at the usual times: while a send waits, and after a partner was frozen.
func dropSharesOfDead() {
	isDue := false
	for _, g := range Live.all {
		if len(g.shares) > 0 && g.mayDie() {
			isDue = isDue || Live.Abandons || len(g.cases) == 1 && g.cases[0].isSend
		}
	}
	if !isDue {
		return
	}
	new(dumper).everything(nil)
	for _, g := range Live.all {
		if g.isDead {
			g.endShares()
		}
	}
}

func (g *Goroutine) mayDie() bool {
	return (g.cases != nil || g.on != nil) && g.Calls == "" && g.lock == nil && !g.waitsForTimer()
}
