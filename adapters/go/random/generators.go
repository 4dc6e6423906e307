// A generator with an unpredictable seed has no state, and its ids are tokens.
//
// A generator with a fixed seed gives its real numbers as ids, so two nodes with the same seed get
// the same ids. The state then shows the seed and the position in the sequence. After a few steps
// the sequence starts again, or the states would be endless.

package random

import (
	"fmt"
	"math/rand"
	"reflect"
	"strconv"
	"time"

	"scrutineer/clock"
	"scrutineer/sched"
	"scrutineer/state"
	"scrutineer/step"
	"scrutineer/trail"
)

// A Generator is the source inside each rand.Rand of the code.
type Generator struct {
	Own rand.Source // If the code has its own source, the state shows that source.

	seed     string               // The seed is empty if it is unpredictable.
	start    func() rand.Source64 // This function makes the real source.
	source   rand.Source64        // The source is nil before the first id.
	isShown  bool                 // The state shows the seed.
	drawn    int                  // The source has given this many numbers.
	steps    int                  // This many steps have drawn ids.
	lastStep int                  // This step has drawn the latest id.

	sampled rand.Source64 // After Sample, all draws come from this source.
}

// Global is the generator behind the functions of math/rand.
var Global Generator

// Fix gives the generator a fixed seed.
func (g *Generator) Fix(seed string, use Use, start func() rand.Source64) {
	*g = Generator{seed: seed, start: start, isShown: use.has(MakesIDs)}
	g.showIfGlobal()
}

// Reseed implements Seed of math/rand.
func (g *Generator) Reseed(seed int64, use Use) {
	if g.Own != nil {
		g.Own.Seed(seed)
		return
	}
	// time.Now().Unix() counts as a fixed seed, because two nodes may well start in the same second.
	if clock.TimestampUnit(seed) == time.Second {
		seed += int64(clock.Current().SharedTime()/time.Second - clock.SinceEpoch()/time.Second)
	} else if IsUnpredictable(uint64(seed), use) {
		*g = Generator{}
		return
	}
	g.Fix(strconv.FormatInt(seed, 10), use, func() rand.Source64 {
		return rand.NewSource(seed).(rand.Source64)
	})
}

// IsUnpredictable reports whether a seed differs at each start of each node. If the rewriter is not
// sure, a small seed is more likely a constant or the node's number.
func IsUnpredictable(seed uint64, use Use) bool {
	isLarge := int64(seed) != int64(int32(seed))
	return use.has(Unpredictable) || use.has(MayBeUnpredictable) && isLarge ||
		clock.TimestampUnit(int64(seed)) > 0 || isToken(seed)
}

func (g *Generator) isPredictable() bool { return g != nil && (g.seed != "" || g.Own != nil) }

// real returns the source for the next id.
func (g *Generator) real() rand.Source64 {
	if g.Own != nil {
		return counted{g.Own, new(int)}
	} else if sched.IsOutside() { // A view must not change the state.
		return g.start()
	}
	const stepsMax = 4
	if g.source == nil || g.lastStep != step.Current.Number {
		if g.steps == stepsMax {
			step.Bound(fmt.Sprintf("a generator with a fixed seed repeats its ids after %d steps",
				stepsMax))
			g.source, g.drawn, g.steps = nil, 0, 0
		}
		g.lastStep, g.steps = step.Current.Number, g.steps+1
	}
	if g.source == nil {
		g.source, g.isShown = g.start(), true
		g.showIfGlobal()
	}
	if trail.Watching {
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

// Int63 serves the calls that the rewriter does not see, for example in a dependency.
func (g *Generator) Int63() int64 { return currentMode().rawSource(g).Int63() }

// Uint64 does the same for math/rand/v2.
func (g *Generator) Uint64() uint64 { return currentMode().rawSource(g).Uint64() }

// Seed takes a seed about which the rewriter knows nothing.
func (g *Generator) Seed(seed int64) { g.Reseed(seed, Use{}) }

func (g *Generator) showIfGlobal() {
	const name = "(math/rand)"
	if g == &Global && g.isShown {
		state.DropRoot(name)
		state.AddRoot(name, g)
	}
}

// SourceOf returns the source of a *rand.Rand of either version, which is its first field.
func SourceOf(r any) any { return state.Exposed(reflect.ValueOf(r).Elem().Field(0)).Interface() }

// ShowInState makes the state show the Generator inside each Rand of this type.
func ShowInState[Rand any]() {
	state.Register(func(r *Rand, d *state.Dumper) {
		g, _ := SourceOf(r).(*Generator)
		g.write(d)
	})
}

func init() {
	ShowInState[rand.Rand]()
	state.Register((*Generator).write)
}

func (g *Generator) write(d *state.Dumper) {
	switch {
	case g == nil || g.Own == nil && !g.isShown:
		d.Put("{}")
	case g.Own != nil:
		d.Variable(&g.Own)
	default:
		d.Put(fmt.Sprintf(`{"seed":%q,"drawn":%d,"steps":%d}`, g.seed, g.drawn, g.steps))
	}
}
