// The choices of one step, and their numbers on the wire.
//
// A step takes at most one preemption. So that a run can still have several in a row, some
// preemptions stall the node: each goroutine then stops before its next operation, and goes on in a
// step of its own, which may take the next preemption.

package choice

// A Group is a range of numbers. A step numbers all preemptions of one group before those of the
// next, so a stored trace keeps its meaning when a group is added.
type Group int

const (
	First Group = iota
	Second
	Third // since edition 3, as is the next
	Last  // these are the first to go if a step has too many
	groups
)

// stalling says whether a preemption stalls the node.
type stalling int

const (
	never stalling = iota
	optionally
	always
)

// Scrutineer tries only so many choices of a step.
const numbersMax = 32

// IsOldEdition says that a trace of edition 1 or 2 is replayed. Its steps have only two groups, and
// its waiters have no queue.
var IsOldEdition bool

// IsBeforeEdition4 says that a trace is replayed in which no goroutine gives way, and a start has
// no choice.
var IsBeforeEdition4 bool

// Group returns the group that has the preemptions of this kind.
func (k Kind) Group() Group { return Table[k].group }

// A Way names one preemption of a step. The zero value is the usual way.
type Way struct {
	Group  Group
	Number int // counts from 1 within the group
}

// Counts has the size of each group.
type Counts [groups]int

func (c Counts) total() int { return c[First] + c[Second] + c[Third] + c[Last] }

// Offered returns the member `choices` of an answer. Scrutineer has a remark for a number that it
// cannot try, and the newer groups must not bring that remark to a suite that has passed before.
func (c Counts) Offered() int {
	if old := c[First] + c[Second]; old > numbersMax {
		return old
	} else if c.total() > numbersMax {
		return numbersMax
	}
	return c.total()
}

// Way translates the member `choice` of a request. The counts are those of the usual way.
func (c Counts) Way(number int) Way {
	group := First
	for ; group < Last && number > c[group]; group++ {
		number -= c[group]
	}
	return Way{group, number}
}

// A Step decides the choices of one event.
type Step struct {
	Way    Way
	Place  func() string // returns the user's present line; it is nil if nobody reads Fixed
	Counts Counts
	Stalls bool
	Fixed  []string // the fixed choices that have met two candidates

	hasNamed [kinds]bool
}

// Choose returns the place of one of n candidates. The usual one has the place 0. The kind must not
// be an explored one, since its candidates are steps of their own.
func (s *Step) Choose(kind Kind, n int) int { return s.ChooseIn(kind.Group(), kind, n) }

// ChooseIn is Choose with the numbers of another group.
func (s *Step) ChooseIn(group Group, kind Kind, n int) int {
	entry := &Table[kind]
	if n < 2 {
		return 0
	} else if entry.Treatment == Explored {
		panic(entry.Name + " needs an input for each candidate")
	} else if kind == StartOrder && IsBeforeEdition4 {
		return 0
	} else if entry.Treatment == Fixed || entry.group == Third && IsOldEdition {
		s.name(kind)
		return 0
	}
	chosen := s.count(group, n)
	s.Stalls = s.Stalls || chosen > 0 && entry.stalls == always
	if entry.stalls == optionally {
		if other := s.count(Last, n); other > 0 {
			chosen, s.Stalls = other, true
		}
	}
	return chosen
}

func (s *Step) count(group Group, n int) int {
	if group >= Third && IsOldEdition {
		return 0
	}
	chosen := s.Way.Number - s.Counts[group]
	if s.Counts[group] += n - 1; s.Way.Number == 0 && s.Counts.total() > numbersMax {
		s.name(Surplus)
	}
	if group != s.Way.Group || chosen < 0 || chosen >= n {
		return 0
	}
	return chosen
}

// IsWayAhead says whether the step has yet to come to its preemption.
func (s *Step) IsWayAhead() bool { return s.Way.Number > s.Counts[s.Way.Group] }

func (s *Step) name(kind Kind) {
	if s.Place == nil || s.hasNamed[kind] && Table[kind].isLimit {
		return
	}
	text := Table[kind].Name
	if place := s.Place(); place != "" {
		text += " at " + place
	}
	for _, known := range s.Fixed {
		if known == text {
			return
		}
	}
	s.Fixed, s.hasNamed[kind] = append(s.Fixed, text), true
}

// Inputs returns how many of n candidates the node offers as inputs.
func (k Kind) Inputs(n int) int {
	if Table[k].Treatment != Explored {
		panic(Table[k].Name + " is decided inside a step")
	}
	return n
}
