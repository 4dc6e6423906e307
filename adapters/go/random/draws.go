// Package random decides the values of the code's random numbers.
//
// A real generator would be state that never repeats. So the rewriter finds out what the code does
// with each draw, and in a search that decides the value:
//
//   - A draw that makes a duration is the same at all nodes, which keeps them symmetric. With a
//     store, the search tries each whole tick of its range instead; see jitter.go.
//   - A draw from a wide range, a letter and random bytes make an id; see tokens.go. A generator
//     with a fixed seed gives its real numbers for these; see generators.go.
//   - Any other draw is the same at all nodes.
//
// After Sample, all draws are really random, except for the jitter beside a store.
package random

import (
	"math/rand"

	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/trail"
)

// A Purpose is a set of flags. They say what the code does with a draw, or where a seed comes from.
type Purpose int

const (
	ForTime       Purpose = 1 << iota // The draw becomes a time.Duration.
	ForText                           // The draw is formatted.
	ForLetter                         // The draw chooses a character.
	ForBranch                         // The draw is compared.
	Unpredictable                     // The seed comes from the clock, the pid or crypto/rand.
	// The seed is unpredictable on some paths through the code.
	MayBeUnpredictable
	MakesIDs // The program has a draw for which the seed may matter.
)

// A Use is what the rewriter has found out about one call. A number is 0 if the rewriter cannot
// evaluate it at the draw.
type Use struct {
	Purpose
	Modulus float64 // The code takes the draw modulo this number.
	Unit    float64 // Adding 1 to the draw adds this many nanoseconds to the duration.
	Grain   float64 // Grain is like Unit, for the last integer that is computed from the draw.
}

func (u Use) has(p Purpose) bool { return u.Purpose&p != 0 }
func (u Use) isLetter() bool     { return u.has(ForLetter) && !u.has(ForTime) }
func (u Use) isShown() bool      { return u.has(ForText) && !u.has(ForTime) }

func (u Use) isID(values uint64) bool {
	const valuesMin = 10_000 // Ids from a smaller range often collide in production.
	// One function may make both ids and timeouts, but no timeout has that many milliseconds.
	return values >= valuesMin && (!u.has(ForTime) || u.has(ForText) && u.Unit >= 1e6)
}

// valuesBelow returns how many values the code can make of a draw below n.
func (u Use) valuesBelow(n uint64) uint64 {
	if u.Modulus >= 1 && u.Modulus < float64(n) {
		return uint64(u.Modulus)
	}
	return n
}

// Integer lists the types that a draw may have.
type Integer interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~uintptr
}

// Factor converts an operand of the user's expression for a Use.
func Factor[T Integer | ~float32 | ~float64](value T) float64 { return float64(value) }

// A Draw is one call of a function of math/rand, math/rand/v2 or crypto/rand.
type Draw struct {
	Use
	From *Generator // From is nil if the function has no seed.
}

// A mode gives draws their values. It is `repeatable` in a search, and `sampled` otherwise. Each
// argument `real` runs the real function on a source.
type mode interface {
	below(d Draw, n uint64, real func(rand.Source64) uint64) uint64
	fraction(d Draw, middle float64, real func(rand.Source64) float64) float64
	fill(d Draw, bytes []byte)
	unbounded(d Draw, mean float64, real func(*rand.Rand) float64) float64
	// rawSource returns the source for one draw whose use is unknown.
	rawSource(g *Generator) rand.Source64
	// entropy implements Entropy.
	entropy(fixed uint64) uint64
}

var chosenMode mode = repeatable{}

// Restart ends the effect of Sample.
func Restart() { chosenMode = repeatable{} }

// currentMode never samples for a view, because reading the view must not change the run.
func currentMode() mode {
	if sched.IsOutside() {
		return repeatable{}
	}
	return chosenMode
}

func init() { program.AtStart(func() { drawnTokens = nil }) }

// Below returns a number below n. `real` runs the real function on a source.
func (d Draw) Below(n uint64, real func(rand.Source64) uint64) uint64 {
	return currentMode().below(d, n, real)
}

// Fraction returns a number from 0 to 1. `middle` is the value of a draw that stays fixed.
func (d Draw) Fraction(middle float64, real func(rand.Source64) float64) float64 {
	return currentMode().fraction(d, middle, real)
}

// Fill implements the function Read.
func (d Draw) Fill(bytes []byte) (int, error) {
	currentMode().fill(d, bytes)
	return len(bytes), nil
}

// NormFloat64 implements the function of that name.
func (d Draw) NormFloat64() float64 {
	return currentMode().unbounded(d, 0, (*rand.Rand).NormFloat64)
}

// ExpFloat64 implements the function of that name.
func (d Draw) ExpFloat64() float64 { return currentMode().unbounded(d, 1, (*rand.Rand).ExpFloat64) }

// Entropy returns bits for an unpredictable seed. A search uses `fixed` for them.
func Entropy(fixed uint64) uint64 { return currentMode().entropy(fixed) }

// RefuseZipf implements NewZipf for both versions of math/rand.
func RefuseZipf() {
	sched.Refuse("rand.NewZipf is not supported: it draws until it likes the number; replace " +
		"its caller with sim.Replace")
}

// drew explains a random number that the reader of a trace would not expect.
func drew(fact string) {
	fact = "draws " + fact + " (" + program.Caller() + ")"
	trail.Did(fact)
	trail.Explain(fact)
}
