package random

import (
	"fmt"
	"hash/fnv"
	"math/rand"

	"scrutineer/choice"
	"scrutineer/node"
	"scrutineer/sched"
	"scrutineer/trail"
)

// A FixedSource returns the same number at each call. The value of the source is that number.
type FixedSource int64

// midpoint is near the middle of the range of Int63. Its upper half ends in 555, so that a draw
// below 10, 100 or 1,000 is near the middle too.
const midpoint = 1073742555 << 32

// sharedSource is the same at all nodes.
const sharedSource FixedSource = midpoint + 1

// ownSource returns a source whose lowest bits differ from node to node.
func ownSource() FixedSource { return midpoint + FixedSource(node.Index+1) }

// Int63 implements rand.Source.
func (s FixedSource) Int63() int64 { return int64(s) }

// Uint64 keeps the number near the middle for math/rand/v2, which scales a draw to its bound.
func (s FixedSource) Uint64() uint64 { return uint64(s) << 1 }

// Seed does nothing.
func (FixedSource) Seed(int64) {}

// fill uses only the lowest bits, because crypto/rand.Int would reject a large number for ever.
func (s FixedSource) fill(bytes []byte) {
	for i := range bytes {
		bytes[i] = byte(s)
	}
}

// Shared is a source that is the same at all nodes in a search, and random after Sample.
type Shared struct {
	// IsReported makes the report list each draw as a fixed choice. Perm and Shuffle need that,
	// because the rewriter does not see their draws.
	IsReported bool
}

// Uint64 implements rand.Source64.
func (s Shared) Uint64() uint64 {
	if s.IsReported {
		sched.MeetFixed(choice.RandomNumber)
	}
	return Entropy(sharedSource.Uint64())
}

// Int63 implements rand.Source.
func (s Shared) Int63() int64 { return int64(s.Uint64() >> 1) }

// Seed does nothing.
func (Shared) Seed(int64) {}

// repeatable is the mode of a search. The comment on the package has its rules.
type repeatable struct{}

func (repeatable) below(d Draw, n uint64, real func(rand.Source64) uint64) uint64 {
	n = d.valuesBelow(n)
	isID, isLetter, isShown := d.isID(n), d.isLetter(), d.isShown()
	switch {
	case (isID || isLetter || isShown) && d.From.isPredictable():
		return real(d.From.real())
	case isLetter:
		sched.MeetFixed(choice.RandomID)
		return nextLetter(n)
	case isID:
		sched.MeetFixed(choice.RandomID)
		return tokenBelow(n)
	}
	if value, isExplored := currentJitter().below(d, n); isExplored {
		return value
	}
	value := real(sharedSource)
	if n > 1 {
		sched.MeetFixed(choice.RandomNumber)
	}
	if isShown && trail.Watching {
		drew(fmt.Sprintf("%d, as all nodes do from only %d values", value%n, n))
	} else if !isShown {
		currentJitter().noteFixedDraw()
	}
	return value
}

func (r repeatable) fraction(d Draw, middle float64, real func(rand.Source64) float64) float64 {
	const parts = 1e15 // The text of the fraction then has the digits of its token.
	switch value, isExplored := currentJitter().fraction(d); {
	case isExplored:
		return value
	case d.has(ForTime) || !d.has(ForText|ForLetter):
		sched.MeetFixed(choice.RandomNumber)
		currentJitter().noteFixedDraw()
		return middle
	case d.From.isPredictable():
		return real(d.From.real())
	}
	return float64(r.below(d, parts, nil)) / parts
}

func (repeatable) fill(d Draw, bytes []byte) {
	switch {
	case d.has(ForTime) && !d.has(ForText):
		currentJitter().refuse(d, "comes from random bytes")
		sched.MeetFixed(choice.RandomNumber)
		sharedSource.fill(bytes)
	case d.From.isPredictable():
		_, _ = rand.New(d.From.real()).Read(bytes) // Read never fails.
	default:
		sched.MeetFixed(choice.RandomID)
		fillToken(bytes)
	}
}

// unbounded returns the mean. The real function rejects some numbers, so it might loop for ever on
// a fixed source.
func (repeatable) unbounded(d Draw, mean float64, _ func(*rand.Rand) float64) float64 {
	currentJitter().refuse(d, "has no bound")
	sched.MeetFixed(choice.RandomNumber)
	return mean
}

// rawSource cannot distinguish an id from a timeout. So only the lowest bits depend on the seed or,
// if that is unpredictable, on the node.
func (repeatable) rawSource(g *Generator) rand.Source64 {
	sched.MeetFixed(choice.RandomNumber)
	currentJitter().noteFixedDraw()
	if g == nil || g.seed == "" {
		return ownSource()
	}
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(g.seed)) // Writing to a hash never fails.
	return sharedSource + FixedSource(hash.Sum32()>>8)
}

func (repeatable) entropy(fixed uint64) uint64 { return fixed }
