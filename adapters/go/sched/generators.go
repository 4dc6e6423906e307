// Generators of math/rand and their seeds.
//
// A generator whose seed nobody can foresee has no state, and its ids are tokens. One with a fixed
// seed gives its real numbers as ids, so two nodes with one seed get the same. The state then has
// the seed and the place in the sequence. After a few steps the sequence begins anew, or the states
// would have no end.

package sched

import (
	"fmt"
	"hash/fnv"
	"math/rand"
	"reflect"
	"strconv"
	"time"
	"unsafe"

	"scrutineer/choice"
)

// A Generator is the source inside each rand.Rand of the code.
type Generator struct {
	Own rand.Source // the code's own source, if it has one; the state follows it

	seed    string               // empty if it is unforeseen
	start   func() rand.Source64 // makes the real source
	source  rand.Source64        // nil before the first id
	isShown bool                 // the state has the seed before the first id too
	drawn   int
	steps   int // that have drawn ids
	step    int // the last of these

	passed int           // the numbers that real code would have taken before real time
	goesOn rand.Source64 // after these, in real time
}

// Fix gives the generator a fixed seed.
func (g *Generator) Fix(seed string, use Use, start func() rand.Source64) {
	*g = Generator{seed: seed, start: start, isShown: use.has(MakesIDs)}
	g.showIfGlobal()
}

// Reseed is Seed of math/rand.
func (g *Generator) Reseed(seed int64, use Use) {
	if g.Own != nil {
		g.Own.Seed(seed)
		return
	}
	if stampUnit(seed) == 1 { // two nodes may well start in the same second
		if seed -= int64(Live.Now / time.Second); IsTimeReal() { // the clocks then run together
			seed += int64(Elapsed() / time.Second)
		}
	} else if IsUnforeseen(uint64(seed), use) {
		*g = Generator{}
		return
	}
	g.Fix(strconv.FormatInt(seed, 10), use, func() rand.Source64 {
		return rand.NewSource(seed).(rand.Source64)
	})
}

// IsUnforeseen says whether a seed differs in each start of each node. A small one has more likely
// come another way, from a constant or the node's number.
func IsUnforeseen(seed uint64, use Use) bool {
	isLarge := int64(seed) != int64(int32(seed))
	return use.has(Unforeseen) || use.has(MayBeUnforeseen) && isLarge || stampUnit(int64(seed)) > 0 ||
		isToken(seed)
}

func (g *Generator) isForeseen() bool { return g != nil && (g.seed != "" || g.Own != nil) }

// inRealTime returns the source for a draw that takes so many numbers; nil before real time.
func (g *Generator) inRealTime(numbers int) rand.Source64 {
	chance := realChance()
	switch {
	case chance == nil:
		if g != nil && me != outside {
			g.passed += numbers
		}
		return nil
	case !g.isForeseen():
		return chance
	case g.Own != nil:
		return g.real()
	case g.goesOn == nil:
		for g.goesOn = g.start(); g.passed > 0; g.passed-- {
			g.goesOn.Int63()
		}
	}
	return g.goesOn
}

// real returns the source for the next id.
func (g *Generator) real() rand.Source64 {
	if g.Own != nil {
		return counted{g.Own, new(int)}
	} else if me == outside { // a view must not change the state
		return g.start()
	}
	const stepsMax = 4
	if g.source == nil || g.step != Live.number {
		if g.steps == stepsMax {
			Bound(fmt.Sprintf("a generator with a fixed seed repeats its ids after %d steps", stepsMax))
			g.source, g.drawn, g.steps = nil, 0, 0
		}
		g.step, g.steps = Live.number, g.steps+1
	}
	if g.source == nil {
		g.source, g.isShown = g.start(), true
		g.showIfGlobal()
	}
	if Watching {
		drew(fmt.Sprintf("what all nodes draw from the seed %s", g.seed))
	}
	return counted{g.source, &g.drawn}
}

type counted struct {
	rand.Source
	count *int
}

func (c counted) Int63() int64 {
	*c.count++
	return c.Source.Int63()
}

func (c counted) Uint64() uint64 {
	*c.count++
	return rand.New(c.Source).Uint64()
}

// Int63 serves the calls that the rewriter does not see, such as those of a dependency. It cannot
// tell an id from a timeout, so only its lowest bits differ by node or by seed.
func (g *Generator) Int63() int64 {
	if source := g.inRealTime(1); source != nil {
		return source.Int63()
	}
	meet(choice.RandomNumber)
	if noteFixedDraw(); g.seed == "" || IsFirstEdition {
		return Dice{}.Int63()
	}
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(g.seed)) // it never fails
	return Dice{IsShared: true}.Int63() + int64(hash.Sum32()>>8)
}

// Uint64 does so for math/rand/v2.
func (g *Generator) Uint64() uint64 {
	if source := g.inRealTime(0); source != nil {
		return source.Uint64()
	}
	return uint64(g.Int63()) << 1
}

// Seed takes a seed of which the rewriter knows nothing.
func (g *Generator) Seed(seed int64) { g.Reseed(seed, Use{}) }

// GlobalGenerator is the one behind the functions of math/rand.
var GlobalGenerator Generator

func (g *Generator) showIfGlobal() {
	const name = "(math/rand)"
	if g == &GlobalGenerator && g.isShown && !IsFirstEdition {
		DropRoot(name)
		Roots = append(Roots, Global{name, g})
	}
}

// DropRoot takes a root out of the state, if it is there.
func DropRoot(name string) {
	for i, root := range Roots {
		if root.Name == name {
			Roots = append(Roots[:i], Roots[i+1:]...)
			return
		}
	}
}

// SourceOf returns the source of a *rand.Rand of either version, which is its first field.
func SourceOf(r any) any { return Exposed(reflect.ValueOf(r).Elem().Field(0)).Interface() }

func isRand(t reflect.Type) bool {
	return t.Name() == "Rand" && (t.PkgPath() == "math/rand" || t.PkgPath() == "math/rand/v2")
}

func (d *dumper) rand(t reflect.Type, at unsafe.Pointer) {
	g, _ := SourceOf(reflect.NewAt(t, at).Interface()).(*Generator)
	d.generator(g)
}

func (d *dumper) generator(g *Generator) {
	switch {
	case g == nil || IsFirstEdition || g.Own == nil && !g.isShown:
		d.put("{}")
	case g.Own != nil:
		d.value(reflect.ValueOf(&g.Own).Elem())
	default:
		d.put(fmt.Sprintf(`{"seed":%q,"drawn":%d,"steps":%d}`, g.seed, g.drawn, g.steps))
	}
}
