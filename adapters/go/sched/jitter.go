// Jitter beside a store.
//
// One fixed value would hide a lease that falls only at the longest wait, or at the shortest. So
// the goroutine waits at the draw, and the node has one due input for each whole tick of the range.
// The end of a half-open range counts too, since a real draw comes as close to it as one likes.

package sched

import (
	"fmt"
	"math"
	"math/rand"
	"time"

	"scrutineer/choice"
)

const (
	fewValues = 16 // a draw takes so many even if its unit is unknown
	valuesMax = 32
)

func mayJitter() bool { return Tick > 0 && me != outside && me != loader && !IsFirstEdition }

// RefuseJitter refuses a draw that makes a duration beside a store.
func (d Draw) RefuseJitter(why string) {
	if mayJitter() && d.has(ForTime) {
		Refuse("this jitter " + why + ", so it cannot take each whole tick of its range; write it " +
			"like time.Duration(rand.Int63n(int64(span))), or use sim.Replace to run such a " +
			"function instead of yours")
	}
}

// NormFloat64 and ExpFloat64 give the mean, since the real ones draw until they like the number.
func (d Draw) NormFloat64() float64 { return d.unbounded(0, (*rand.Rand).NormFloat64) }
func (d Draw) ExpFloat64() float64  { return d.unbounded(1, (*rand.Rand).ExpFloat64) }

func (d Draw) unbounded(mean float64, real func(*rand.Rand) float64) float64 {
	if source := d.From.inRealTime(1); source != nil {
		return real(rand.New(source))
	}
	d.RefuseJitter("has no bound")
	meet(choice.RandomNumber)
	return mean
}

// RefuseZipf serves both versions of math/rand.
func RefuseZipf() {
	Refuse("rand.NewZipf is not supported: it draws until it likes the number; replace " +
		"its caller with sim.Replace")
}

// A draw may still make a wait on a way that the rewriter cannot follow.
func noteFixedDraw() {
	if mayJitter() {
		Bound("the random draw of " + Caller() + " always has the same value")
	}
}

func isWhole(x float64) bool { return math.Abs(x-math.Round(x)) < 1e-6 }

// jitter returns a value from 0 to `end`, with which the duration is a whole number of ticks.
func (d Draw) jitter(end float64, isInteger bool) float64 {
	unit, grain, tick := math.Abs(d.Unit), math.Abs(d.Grain), float64(Tick)
	if isInteger && (unit == 0 && end <= fewValues || end == 1) {
		return float64(chooseValue(choice.Jitter, int(end)))
	} else if d.Unit == 0 && d.Grain != 0 { // the code has set its jitter to nothing
		return 0
	} else if unit == 0 || math.IsNaN(unit) || math.IsInf(unit, 0) {
		d.RefuseJitter("has a unit that is not known at the draw")
	}
	if isInteger {
		grain = math.Max(grain, unit)
	}
	span := end * unit
	step, count := tick/unit, math.Round(span/tick)+1
	switch {
	case grain >= tick && isWhole(grain/tick):
		step = grain / unit
		count = math.Ceil(end/step - 1e-6)
	case grain > float64(time.Millisecond) && 20*grain > span:
		refuseSpan("the steps of this jitter are", grain)
	case isInteger && span >= tick && isWhole((span-unit)/tick): // as in rand.Intn(high - low + 1)
		count = math.Round((span-unit)/tick) + 1
	case !isWhole(span/tick) || count < 2:
		refuseSpan("this jitter spans", span)
	}
	if isInteger && !isWhole(step) && step < 1e6 {
		d.RefuseJitter(fmt.Sprintf("moves in steps of %v", time.Duration(unit)))
	}
	value := float64(chooseTick(count)) * step
	if Watching {
		drew(fmt.Sprintf("a jitter of %v", time.Duration(math.Round(value*unit))))
	}
	if isInteger {
		return math.Round(value)
	}
	return value
}

func chooseTick(count float64) int {
	if count > valuesMax {
		Refuse(fmt.Sprintf("this jitter has %.0f whole ticks; accepted: up to %d. Give %s a longer "+
			"Tick, or give the code a shorter jitter", count, valuesMax, StoreCall))
	}
	return chooseValue(choice.Jitter, int(count))
}

// AnyTicks stands for the jitter of a client library, whose factor the user cannot choose. It
// returns each whole tick from `least` to `most` in some run.
func AnyTicks(least, most time.Duration) time.Duration {
	first, last := (least+Tick-1)/Tick, most/Tick
	if first > last {
		RequireWholeTicks("this jitter begins at", least)
	}
	length := (first + time.Duration(chooseTick(float64(last-first+1)))) * Tick
	if Watching {
		DidHere(fmt.Sprintf("draws a wait of %v", length), ChangesState)
	}
	return length
}

func refuseSpan(what string, nanoseconds float64) {
	length := time.Duration(math.Round(nanoseconds))
	divisor := Tick
	for rest := length; rest > 0; {
		divisor, rest = rest, divisor%rest
	}
	text := notWholeTicks(what, length)
	if divisor%time.Millisecond == 0 {
		text += fmt.Sprint(", such as ", divisor)
	}
	Refuse(text)
}

type openDraw struct {
	values int
	chosen int `state:"-"`
}

var draws = &Site{Where: "a random draw", Names: []string{"draw"}}

// chooseValue waits for a number below `values`.
func chooseValue(kind choice.Kind, values int) int {
	if values < 2 {
		return 0
	}
	g, draw, wasFresh := me, &openDraw{values: kind.Inputs(values)}, me.IsFresh
	frame := Enter()
	defer frame.Leave()
	frame.At(draws, draw)
	Park(nil)
	g.IsFresh = wasFresh
	return draw.chosen
}

// IsDrawing says whether the goroutine waits for the value of its jitter.
func (g *Goroutine) IsDrawing() bool {
	return g.isParked && g.thread.depth > 0 && g.thread.frames[g.thread.depth-1].site == draws
}

func (g *Goroutine) draw() *openDraw {
	return g.thread.frames[g.thread.depth-1].variables[0].(*openDraw)
}

// JitterValues returns how many values the next open draw has; 0 if none is open.
func JitterValues() int {
	if g := first((*Goroutine).IsDrawing); g != nil {
		return g.draw().values
	}
	return 0
}

// TakeJitter gives that draw one of them, from 0 on.
func TakeJitter(value int) {
	if g := first((*Goroutine).IsDrawing); g != nil && value < g.draw().values {
		g.draw().chosen = value
		g.Wake("")
	}
}

// Snapped stands around a fraction of a jitter that becomes an integer. A third of three seconds
// must not fall short of one.
func Snapped[T ~float32 | ~float64](value T) T {
	if whole := math.Round(float64(value)); mayJitter() && math.Abs(whole-float64(value)) < 1e-3 {
		return T(whole)
	}
	return value
}

// Remainder is `draw % modulus` in a jitter. It lets the end of the range pass.
func Remainder[T Integer](draw, modulus T) T {
	if mayJitter() && draw == modulus {
		return draw
	}
	return draw % modulus
}
