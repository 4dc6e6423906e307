package clock

import (
	"fmt"
	"sort"
	"strings"
	"time"

	"scrutineer/jsonbuf"
	"scrutineer/lists"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/state"
)

// A Survey lists the timers and the timestamps of a state that need attention before the next step.
//
// Blurring an old timestamp (see ages.go) is sound only if the code treats all its possible ages
// alike. So each step and each view also runs with the least ages, and the check is refused if that
// makes a difference.
type Survey struct {
	Due     []*Timer      // These timers have run out. The state determines their order.
	Refusal *node.Refusal // Refusal is set if the state cannot be written relative to now.

	old   []oldTimestamp
	clock *ticks
}

// An oldTimestamp is older than the memory.
type oldTimestamp struct {
	name   string // The field or variable of this name holds the timestamp.
	age    time.Duration
	setAge func(time.Duration)
}

// Survey walks the state, so it misses the timers that the code has dropped, as the state does.
//
// A replay passes through the same few states again and again, and the walks would take most of its
// time. Nobody reads the answers of a replay, so the cache hides nothing from spot checks.
func (c *ticks) Survey(history uint64) Survey {
	if due, isKnown := c.recall(history); isKnown {
		return Survey{Due: due}
	}
	s := Survey{clock: c}
	findings, hasDeadTasks := state.Inspect()
	for _, finding := range findings {
		switch one := finding.(type) {
		case *Timer:
			if !lists.Has(s.Due, one) {
				s.Due = append(s.Due, one)
			}
		case oldTimestamp:
			s.old = append(s.old, one)
		case node.SearchError:
			s.Refusal = node.RefusalFor(one)
		}
	}
	// Only a walk finds the old timestamps and the dead goroutines of a new incarnation.
	if history != 0 && s.old == nil && !hasDeadTasks && !node.IsOver() {
		c.remember(history, s.Due)
	}
	return s
}

func (c *ticks) recall(history uint64) (due []*Timer, isKnown bool) {
	indices, isKnown := c.dueAfter[history]
	for _, index := range []byte(indices) {
		if int(index) >= len(running) { // The code is not deterministic.
			return nil, false
		}
		due = append(due, running[index])
	}
	return due, isKnown
}

func (c *ticks) remember(history uint64, due []*Timer) {
	const historiesMax, timersMax = 1 << 18, 256
	if len(running) > timersMax {
		return
	} else if len(c.dueAfter) == historiesMax {
		c.dueAfter = map[uint64]string{}
	}
	var indices []byte
	for _, t := range due {
		if index := lists.Index(running, t); index >= 0 {
			indices = append(indices, byte(index))
		}
	}
	c.dueAfter[history] = string(indices)
}

// HasOldTimestamps reports whether Blur and MakeYoungest differ.
func (s *Survey) HasOldTimestamps() bool { return s.old != nil }

// Blur gives each old timestamp a huge age that follows from the state.
func (s *Survey) Blur() { s.setAges(true) }

// MakeYoungest gives each old timestamp the least age that it can have.
func (s *Survey) MakeYoungest() { s.setAges(false) }

func (s *Survey) setAges(addsGaps bool) {
	if givesLeastAges = !addsGaps; s.old == nil {
		return
	}
	var ages []time.Duration
	for _, one := range s.old {
		ages = lists.WithLast(ages, one.age)
	}
	sort.Slice(ages, func(i, j int) bool { return ages[i] < ages[j] })
	c := s.clock
	wanted, forgotten := map[time.Duration]time.Duration{}, c.memory
	for rank, age := range ages {
		least := c.leastAge(age)
		if least > c.memory {
			forgotten += c.options.Tick
			least = forgotten
		}
		if wanted[age] = least; addsGaps {
			wanted[age] += time.Duration(rank+1) * c.gap()
		}
	}
	for _, one := range s.old {
		one.setAge(wanted[one.age])
	}
}

// MemoryIsTooShort returns the refusal for code that depends on the age of an old timestamp.
func (s *Survey) MemoryIsTooShort() *node.Refusal {
	var names []string
	for _, one := range s.old {
		names = lists.WithLast(names, one.name)
	}
	if names == nil {
		names = []string{"a timestamp from the store"}
	}
	refusal, advice := &node.Refusal{}, "give "+s.clock.options.ChosenBy+" a longer Memory"
	if count := s.clock.longerMemory(); count > 0 {
		refusal.Asks = jsonbuf.Object{"memory": count}
		advice = "try --set memory=" + s.clock.options.timeText(count)
	}
	refusal.IsSearchOnly = refusal.Asks == nil
	refusal.Text = fmt.Sprintf("the state forgets ages above %v, but the code still depends on the "+
		"age of %s; %s, or leave out the field that keeps this age", s.clock.memory,
		strings.Join(names, " or "), advice)
	return refusal
}

// longerMemory returns the number of ticks to try next: the code's next longer constant, or about
// twice the memory. It returns 0 once it is more likely that the code depends on every age.
func (c *ticks) longerMemory() int {
	const ticksMax = 128
	count := 2*c.options.Ticks(c.memory) + 1
	for _, length := range program.Build.Durations {
		if length > c.memory && length <= time.Hour && c.options.Ticks(length) < count {
			count = c.options.Ticks(length)
		}
	}
	if count > ticksMax || count > c.options.Ticks(time.Hour) {
		return 0
	}
	return count
}
