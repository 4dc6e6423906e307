// A step takes at most one preemption. To allow several in a row, some preemptions stall the node:
// each goroutine then stops before its next operation. It continues in a step of its own, which may
// take the next preemption.

package choice

// A Group is a range of numbers on the wire. A step numbers the preemptions group by group, so a
// step with too many of them drops the later groups.
type Group int

const (
	First Group = iota
	Second
	Third
	Last
	groups
)

// stalling says whether a preemption stalls the node.
type stalling int

const (
	never stalling = iota
	optionally
	always
)

// Scrutineer tries at most this many choices of a step.
const numbersMax = 32

// Group returns the group that numbers the preemptions of this kind.
func (k Kind) Group() Group { return Table[k].group }

// A Variant names the preemption that a step takes. The zero value means none.
type Variant struct {
	Group  Group
	Number int // The variants of each group are numbered from 1.
}

// Counts holds the size of each group.
type Counts [groups]int

func (c Counts) total() int { return c[First] + c[Second] + c[Third] + c[Last] }

// Offered returns the member `choices` of an answer. Scrutineer adds a remark to its report if the
// number exceeds numbersMax. Only the first two groups may cause that remark. The report names a
// surplus in the others as a fixed choice.
func (c Counts) Offered() int {
	if early := c[First] + c[Second]; early > numbersMax {
		return early
	} else if c.total() > numbersMax {
		return numbersMax
	}
	return c.total()
}

// Variant translates the member `choice` of a request. The counts must come from the same step
// without a preemption.
func (c Counts) Variant(number int) Variant {
	group := First
	for ; group < Last && number > c[group]; group++ {
		number -= c[group]
	}
	return Variant{group, number}
}

// A Step decides the choices of one event.
type Step struct {
	Variant Variant
	Place   func() string // Place returns the user's running line. It is nil if nobody reads Fixed.
	Counts  Counts
	Stalls  bool
	Fixed   []string // Fixed lists the choices that had two candidates but were not explored.

	hasNamed [kinds]bool
}

// Choose returns the index of one of n candidates. The usual candidate has the index 0. The kind
// must not be Explored, because each candidate of that treatment is a step of its own.
func (s *Step) Choose(kind Kind, n int) int { return s.ChooseIn(kind.Group(), kind, n) }

// ChooseIn is like Choose, but numbers the preemptions in another group.
func (s *Step) ChooseIn(group Group, kind Kind, n int) int {
	entry := &Table[kind]
	if n < 2 {
		return 0
	} else if entry.Treatment == Explored {
		panic(entry.Name + " needs an input for each candidate")
	} else if entry.Treatment == Fixed {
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
	chosen := s.Variant.Number - s.Counts[group]
	if s.Counts[group] += n - 1; s.Variant.Number == 0 && s.Counts.total() > numbersMax {
		s.name(Surplus)
	}
	if group != s.Variant.Group || chosen < 0 || chosen >= n {
		return 0
	}
	return chosen
}

// IsPreemptionAhead reports whether the step has yet to reach its preemption.
func (s *Step) IsPreemptionAhead() bool { return s.Variant.Number > s.Counts[s.Variant.Group] }

// name adds a fixed choice and its place to the report, once.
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
