// A real pool may drop any value, so ours keeps only one, and the states stay finite. It prefers a
// value with old contents, because only that can do harm. A value that looks new is as good as
// none, so the state omits it. Otherwise each reply would change its node.

package sync

import (
	"strings"

	"scrutineer/choice"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/state"
	"scrutineer/step"
)

type Pool struct {
	New  func() any
	slot slot
}

type slot struct {
	value any
	fresh string // A new value has this appearance. It is empty before the first one.
}

func init() { state.Register((*slot).write) }

// A buffer is empty after Reset, and nil before its first use. Both count as new.
var withoutEmpty = strings.NewReplacer(`""`, "null", "[]", "null", "{}", "null")

func appearance(value any) string { return withoutEmpty.Replace(state.TextOf(value, 0)) }

func (s *slot) isUsed() bool { return s.value != nil && appearance(s.value) != s.fresh }

func (s *slot) keep(value any) {
	state.SetPooled(s.value, false)
	state.SetPooled(value, true)
	s.value = value
}

// Put and Get bypass the slot in a view, which must not change the state.

func (p *Pool) Put(value any) {
	s := &p.slot
	if value == nil || sched.IsOutside() {
		return
	} else if program.Build.HasWholeClients { // That build stores no states.
		s.value = value
	} else if !s.isUsed() || appearance(value) != s.fresh {
		s.keep(value)
	}
}

func (p *Pool) Get() any {
	s := &p.slot
	if value := s.value; value != nil && !sched.IsOutside() {
		if step.Current.Options.IsReported && s.isUsed() {
			sched.MeetFixed(choice.PoolValue)
		}
		s.keep(nil)
		return value
	} else if p.New == nil {
		return nil
	}
	value := p.New()
	if s.fresh == "" && !program.Build.HasWholeClients && !sched.IsOutside() {
		s.fresh = appearance(value)
	}
	return value
}

// write looks inside only for a whole state. A pooled value often points to its pool, so
// `appearance` would otherwise call itself for ever.
func (s *slot) write(d *state.Dumper) {
	if d.IsOfWholeState() && s.isUsed() {
		d.Variable(&s.value)
	} else {
		d.Put("null")
	}
}
