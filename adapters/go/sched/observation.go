// The view passes through all locks. So a goroutine that is preempted under a lock could show a
// half-done change, such as a leader in its successor's term, which no real reader would see. A
// step that may preempt there first finds out which locks guard a change of the view. If the
// goroutine holds one of them, it goes on.

package sched

import (
	"scrutineer/choice"
	"scrutineer/lists"
	"scrutineer/node"
	"scrutineer/step"
)

type observation struct {
	text     string     // The view and the disk had this text at the last look.
	taken    []*RWMutex // The view has taken these locks.
	guarding []*RWMutex // The present owners of these locks have changed the text.

	isUnguarded bool // The running goroutine has changed the text without a lock.
}

func isObserving() bool {
	choices := &step.Current.Choices
	return choices.Stalls || choices.Variant.Group > choice.First && choices.IsPreemptionAhead()
}

func beginObserving() {
	if isObserving() {
		live.seen.text, live.seen.isUnguarded = node.Current.ViewAndDisk(), false
	}
}

// noteLockOfView is called for each lock that the view passes through.
func noteLockOfView(m *RWMutex) {
	if choices := &step.Current.Choices; choices.Variant.Group > choice.First || choices.Stalls {
		live.seen.taken = append(live.seen.taken, m)
	}
}

// observe is called before the goroutine takes or releases a lock.
func (g *Goroutine) observe() {
	if isObserving() {
		g.noteChanges()
	}
}

// noteChanges attributes a change of the view to the locks that both the view and the goroutine
// take. If the view takes none, the goroutine's innermost lock counts as the guard.
func (g *Goroutine) noteChanges() {
	seen := &live.seen
	before := seen.text
	seen.taken = nil
	if seen.text = node.Current.ViewAndDisk(); seen.text == before || len(g.locks) == 0 {
		seen.isUnguarded = seen.isUnguarded || seen.text != before
		return
	}
	if seen.taken == nil {
		seen.taken = g.locks[len(g.locks)-1:]
	}
	for _, m := range seen.taken {
		if m.isWritten && m.owners[0] == g {
			seen.guarding = lists.WithLast(seen.guarding, m)
		}
	}
	seen.taken = nil
}

func (g *Goroutine) isHalfDone() bool {
	g.noteChanges()
	for _, m := range live.seen.guarding {
		if m.owners[0] == g {
			MeetFixed(choice.HalfDone)
			return true
		}
	}
	return false
}
