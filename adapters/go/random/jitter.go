// With a store, one fixed jitter would hide a lease that fails only at the longest wait, or at the
// shortest. So the goroutine waits at the draw, and the node offers one input for each whole tick
// of the range. The end of a half-open range counts too, because a real draw comes arbitrarily
// close.

package random

import (
	"fmt"
	"math"
	"time"

	"scrutineer/choice"
	"scrutineer/clock"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/step"
	"scrutineer/trail"
)

const (
	fewValues = 16 // A draw with at most this many values is explored even if its unit is unknown.
	valuesMax = 32
)

// A jitter decides the draws of a search that make no id.
type jitter interface {
	below(d Draw, n uint64) (_ uint64, isExplored bool)
	fraction(d Draw) (_ float64, isExplored bool)
	// refuse is called for a draw whose range cannot be explored.
	refuse(d Draw, why string)
	// noteFixedDraw is called for a draw that might still make a duration in a way that the rewriter
	// cannot follow.
	noteFixedDraw()
	// snap implements Snapped.
	snap(value float64) float64
	// wrap returns the remainder of a draw that equals its modulus.
	wrap(end uint64) uint64
	// sampling returns the mode for Sample.
	sampling(s sampled) mode
}

var chosenJitter jitter = fixedJitter{}

// ExploreJitter makes the search try each tick of a random duration, for the rest of the process.
func ExploreJitter(grid clock.Grid) { chosenJitter = exploredJitter{grid} }

// SampleJitter replaces ExploreJitter in a program whose timers have no ticks.
func SampleJitter() { chosenJitter = sampledJitter{} }

type sampledJitter struct{ fixedJitter }

func (j sampledJitter) sampling(s sampled) mode { return sampledBesideStore{s, j} }

func currentJitter() jitter {
	// Neither a view nor an init function can wait for an input.
	if sched.IsOutside() || sched.IsLoading() {
		return fixedJitter{}
	}
	return chosenJitter
}

// Snapped wraps a fraction of a jitter before it is cut to an integer. A third of three seconds
// must not fall just short of one second.
func Snapped[T ~float32 | ~float64](value T) T { return T(currentJitter().snap(float64(value))) }

// Remainder implements `draw % modulus` in a jitter. It lets the end of an explored range pass.
func Remainder[T Integer](draw, modulus T) T {
	if draw == modulus {
		return T(currentJitter().wrap(uint64(draw)))
	}
	return draw % modulus
}

type fixedJitter struct{}

func (fixedJitter) below(Draw, uint64) (uint64, bool) { return 0, false }
func (fixedJitter) fraction(Draw) (float64, bool)     { return 0, false }
func (fixedJitter) refuse(Draw, string)               {}
func (fixedJitter) noteFixedDraw()                    {}
func (fixedJitter) sampling(s sampled) mode           { return s }
func (fixedJitter) snap(value float64) float64        { return value }

// An end of 0 panics, as in Go.
func (fixedJitter) wrap(end uint64) uint64 { return end % end }

type exploredJitter struct{ clock.Grid }

func (e exploredJitter) below(d Draw, n uint64) (uint64, bool) {
	if d.has(ForTime) {
		value, isExplored := e.explore(d, float64(n), true)
		return uint64(value), isExplored
	} else if d.has(ForBranch) && n <= fewValues {
		return uint64(sched.AwaitDraw(choice.Jitter, int(n))), true
	}
	return 0, false
}

func (e exploredJitter) fraction(d Draw) (float64, bool) {
	if !d.has(ForTime) {
		return 0, false
	}
	return e.explore(d, 1, false)
}

func (exploredJitter) refuse(d Draw, why string) {
	if d.has(ForTime) {
		sched.RefuseSearch("this jitter " + why + ", so it cannot take each whole tick of its " +
			"range; write it like time.Duration(rand.Int63n(int64(span))), or use sim.Replace to " +
			"run such a function instead of yours")
	}
}

func (exploredJitter) noteFixedDraw() {
	step.Bound("the random draw of " + program.Caller() + " always has the same value")
}

func (exploredJitter) snap(value float64) float64 {
	if whole := math.Round(value); math.Abs(whole-value) < 1e-3 {
		return whole
	}
	return value
}

func (exploredJitter) wrap(end uint64) uint64 { return end }

func (e exploredJitter) sampling(s sampled) mode { return sampledBesideStore{s, e} }

func isWhole(x float64) bool { return math.Abs(x-math.Round(x)) < 1e-6 }

// explore returns a value from 0 to `end` that makes the duration a whole number of ticks. If the
// range does not fit the ticks, a search is refused, and a simulation has to take a real draw.
func (e exploredJitter) explore(d Draw, end float64, isInteger bool) (float64, bool) {
	unit, grain, tick := math.Abs(d.Unit), math.Abs(d.Grain), float64(e.Tick)
	if isInteger && (unit == 0 && end <= fewValues || end == 1) {
		return float64(sched.AwaitDraw(choice.Jitter, int(end))), true
	} else if d.Unit == 0 && d.Grain != 0 { // The code has configured a jitter of zero.
		return 0, true
	} else if unit == 0 || math.IsNaN(unit) || math.IsInf(unit, 0) {
		e.refuse(d, "has a unit that is not known at the draw")
		return 0, false
	}
	if isInteger {
		grain = math.Max(grain, unit)
	}
	span := end * unit
	stride, count := tick/unit, math.Round(span/tick)+1
	switch {
	case grain >= tick && isWhole(grain/tick):
		stride = grain / unit
		count = math.Ceil(end/stride - 1e-6)
	case grain > float64(time.Millisecond) && 20*grain > span:
		e.refuseSpan("the steps of this jitter are", grain)
		return 0, false
	case isInteger && span >= tick && isWhole((span-unit)/tick):
		// The range includes both ends, as in rand.Intn(high - low + 1).
		count = math.Round((span-unit)/tick) + 1
	case !isWhole(span/tick) || count < 2:
		e.refuseSpan("this jitter spans", span)
		return 0, false
	}
	if isInteger && !isWhole(stride) && stride < 1e6 {
		e.refuse(d, fmt.Sprintf("moves in steps of %v", time.Duration(unit)))
		return 0, false
	}
	value := float64(chooseTick(e.Grid, count)) * stride
	if trail.Watching {
		drew(fmt.Sprintf("a jitter of %v", time.Duration(math.Round(value*unit))))
	}
	if isInteger {
		return math.Round(value), true
	}
	return value, true
}

func (e exploredJitter) refuseSpan(what string, nanoseconds float64) {
	sched.RefuseSearch(e.Misfit(what, time.Duration(math.Round(nanoseconds))))
}

func chooseTick(grid clock.Grid, count float64) int {
	if count > valuesMax {
		sched.RefuseSearch(fmt.Sprintf("this jitter has %.0f whole ticks; accepted: up to %d. Give "+
			"%s a longer Tick, or give the code a shorter jitter", count, valuesMax, grid.ChosenBy))
		return int(Entropy(0) % uint64(count))
	}
	return sched.AwaitDraw(choice.Jitter, int(count))
}

// AnyTicks replaces the jitter of a client library, whose factor the user cannot choose. The search
// tries each whole tick from `least` to `most`.
func AnyTicks(grid clock.Grid, least, most time.Duration) time.Duration {
	first, last := grid.Ticks(least), int(most/grid.Tick)
	if first > last {
		sched.RefuseSearch(grid.Misfit("this jitter begins at", least))
		return least
	}
	length := time.Duration(first+chooseTick(grid, float64(last-first+1))) * grid.Tick
	if trail.Watching {
		trail.DidHere(fmt.Sprintf("draws a wait of %v", length), trail.ChangesState)
	}
	return length
}

// AnyCase returns the index of one of the cases, and the search tries each. Like a jitter it takes
// no time, so it adds no point at which a node may pause.
func AnyCase(cases ...string) int {
	index := sched.AwaitDraw(choice.StoreAnswer, len(cases))
	if trail.Watching {
		trail.DidHere("gets "+cases[index], trail.ChangesState)
	}
	return index
}
