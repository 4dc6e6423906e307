// Random numbers.
//
// A real generator would be state that never repeats. So the rewriter says what the code does with
// each draw, and that decides its value:
//
//   - A draw that makes a duration is the same at all nodes, which keeps them symmetric. Beside a
//     store it takes each whole tick instead; see jitter.go.
//   - A wide draw, a letter and random bytes make an id; see tokens.go. A generator with a fixed
//     seed gives its real numbers for these; see generators.go.
//   - Any other draw is the same at all nodes.
//
// In real time, all draws are real.

package sched

import (
	"fmt"
	"math/rand"

	"scrutineer/choice"
)

var (
	// Node is the number of the node that lives now, from 0 on.
	Node int
	// Nodes is the size of the cluster.
	Nodes = 1
	// IsFirstEdition says that a trace of the first edition is replayed, which needs its draws.
	IsFirstEdition bool
)

// UseEdition takes the edition that Scrutineer asks for; 0 for the present one.
func UseEdition(number int) {
	choice.IsOldEdition = number == 1 || number == 2
	choice.IsBeforeEdition4 = choice.IsOldEdition || number == 3
	if IsFirstEdition, epoch = number == 1, usualEpoch; IsFirstEdition {
		epoch = firstEpoch
	}
}

// Dice is a source that gives the same number until real time begins. Its lowest bits differ from
// node to node, unless it is shared.
type Dice struct{ IsShared bool }

func (d Dice) lowest() int {
	if d.IsShared && !IsFirstEdition {
		return 1
	}
	return Node + 1
}

// Int63 is near the middle of its range. Its upper half ends in 555, so a draw below 10, 100 or
// 1,000 is near the middle too.
func (d Dice) Int63() int64 {
	if chance := realChance(); chance != nil {
		return chance.Int63()
	}
	return 1073742555<<32 + int64(d.lowest())
}

// Uint64 is for math/rand/v2, which scales a draw to its bound.
func (d Dice) Uint64() uint64 {
	if chance := realChance(); chance != nil {
		return chance.Uint64()
	}
	return uint64(d.Int63()) << 1
}

// Seed changes nothing.
func (Dice) Seed(int64) {}

// Read fills the bytes.
func (d Dice) Read(bytes []byte) (int, error) {
	for i := range bytes {
		bytes[i] = byte(d.lowest()) // small, since crypto/rand.Int draws again after a large number
	}
	return len(bytes), nil
}

// Shuffler is the source of Perm and Shuffle, whose draws the rewriter does not see.
type Shuffler struct{}

func (Shuffler) dice() Dice {
	meet(choice.RandomNumber)
	return Dice{IsShared: true}
}

// Int63 is that of Dice.
func (s Shuffler) Int63() int64 { return s.dice().Int63() }

// Uint64 is that of Dice.
func (s Shuffler) Uint64() uint64 { return s.dice().Uint64() }

// Seed changes nothing.
func (Shuffler) Seed(int64) {}

// A Purpose is a set of the things that the code does with a draw, or that hold of a seed.
type Purpose int

const (
	ForTime         Purpose = 1 << iota // it becomes a time.Duration
	ForText                             // it is formatted
	ForLetter                           // it chooses a character
	ForBranch                           // it is compared
	Unforeseen                          // the seed comes from the clock, the process or crypto/rand
	MayBeUnforeseen                     // it does on some way through variables and calls
	MakesIDs                            // the program has a draw for which the seed may count
)

// A Use is what the rewriter has found out about one call. It gives the numbers only if it can
// evaluate them at the draw; else they are 0.
type Use struct {
	Purpose
	Modulus float64 // the code takes the remainder of the draw by this
	Unit    float64 // the nanoseconds that one more in the draw adds to the duration
	Grain   float64 // the same for the last whole number that the code makes on the way
}

func (u Use) has(p Purpose) bool { return u.Purpose&p != 0 }

// Integer has the types that a draw may have.
type Integer interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~uintptr
}

// Factor stands around a part of a Use.
func Factor[T Integer | ~float32 | ~float64](value T) float64 { return float64(value) }

// Ids from fewer values often collide in life.
const idValuesMin = 10_000

// A Draw is one call of a function of the packages rand.
type Draw struct {
	Use
	From *Generator // nil for one that has no seed
}

// Below returns a number below n. `real` runs the real function on a source.
func (d Draw) Below(n uint64, real func(rand.Source64) uint64) uint64 {
	if source := d.From.inRealTime(1); source != nil {
		return d.realBelow(n, source, real)
	} else if IsFirstEdition {
		return real(Dice{})
	}
	if d.Modulus >= 1 && d.Modulus < float64(n) {
		n = uint64(d.Modulus)
	}
	// A helper may serve both for ids and for timeouts, but no timeout has so many milliseconds.
	isID := n >= idValuesMin && (!d.has(ForTime) || d.has(ForText) && d.Unit >= 1e6)
	isLetter := d.has(ForLetter) && !d.has(ForTime)
	isShown := d.has(ForText) && !d.has(ForTime)
	switch {
	case (isID || isLetter || isShown) && d.From.isForeseen():
		return real(d.From.real())
	case isLetter:
		meet(choice.RandomID)
		return nextLetter(n)
	case isID:
		meet(choice.RandomID)
		return tokenBelow(n)
	case mayJitter() && d.has(ForTime):
		return uint64(d.jitter(float64(n), true))
	case mayJitter() && d.has(ForBranch) && n <= fewValues:
		return uint64(chooseValue(choice.Jitter, int(n)))
	}
	value := real(Dice{IsShared: true})
	if n > 1 {
		meet(choice.RandomNumber)
	}
	if isShown && Watching {
		drew(fmt.Sprintf("%d, as all nodes do from only %d values", value%n, n))
	} else if !isShown {
		noteFixedDraw()
	}
	return value
}

// An id that happened to look like a time stamp would void the run.
func (d Draw) realBelow(n uint64, source rand.Source64, real func(rand.Source64) uint64) uint64 {
	if real == nil {
		return source.Uint64() % n
	}
	value := real(source)
	for !d.From.isForeseen() && !d.has(ForTime) && stampUnit(int64(value)) > 0 {
		value = real(source)
	}
	return value
}

// Fraction returns a number from 0 to 1.
func (d Draw) Fraction(middle float64, real func(rand.Source64) float64) float64 {
	const parts = 1e15 // so its text has the digits of its token
	switch source := d.From.inRealTime(1); {
	case source != nil:
		return real(source)
	case IsFirstEdition:
		return real(Dice{})
	case mayJitter() && d.has(ForTime):
		return d.jitter(1, false)
	case d.has(ForTime) || !d.has(ForText|ForLetter):
		meet(choice.RandomNumber)
		noteFixedDraw()
		return middle
	case d.From.isForeseen():
		return real(d.From.real())
	}
	return float64(d.Below(parts, nil)) / parts
}

// Fill is the function Read.
func (d Draw) Fill(bytes []byte) (int, error) {
	const bytesOfDraw = 7
	switch source := d.From.inRealTime((len(bytes) + bytesOfDraw - 1) / bytesOfDraw); {
	case source != nil:
		return rand.New(source).Read(bytes)
	case IsFirstEdition:
		return Dice{}.Read(bytes)
	case d.has(ForTime) && !d.has(ForText):
		d.RefuseJitter("comes from random bytes")
		meet(choice.RandomNumber)
		return Dice{IsShared: true}.Read(bytes)
	case d.From.isForeseen():
		return rand.New(d.From.real()).Read(bytes)
	}
	meet(choice.RandomID)
	fillToken(bytes)
	return len(bytes), nil
}
