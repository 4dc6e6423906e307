// What all tests of this package share. A test plays the part of package sim: it begins a life,
// and runs steps. Its goroutines are written as the rewriter would write them.

package sched

import (
	"fmt"
	"math/rand"
	"reflect"
	"sort"
	"testing"
)

// sites[k] is line k of a program that has no source.
var sites = func() (all [10]*Site) {
	for k := range all {
		all[k] = &Site{Where: fmt.Sprint("a.go:", k), Order: k, Names: []string{"x", "y"}}
	}
	return all
}()

// start begins a life, and runs f in its first goroutine. A start has no choices.
func start(f func()) {
	Restart()
	Roots = nil
	BeginStep(true, Way{})
	settle(f)
}

// step runs f in a new goroutine, as the next event of the life.
func step(way Way, f func()) {
	BeginStep(false, way)
	settle(f)
}

func settle(f func()) {
	Spawn(nowhere, f)
	Settle()
	EndStep(2)
}

// at runs code that may wait at this line, where these variables are live.
func at(line int, f func(), variables ...any) {
	frame := Enter()
	defer frame.Leave()
	frame.At(sites[line], variables...)
	f()
}

// spawn starts a goroutine at this line. The variables stay live while it runs.
func spawn(line int, f func(), variables ...any) {
	Go(func() { at(line, f, variables...) }, sites[line], variables...)
}

func send[T any](c chan T, value T) { Select(Out[T](c)(value)) }
func receive[T any](c chan T) T     { return Receive[T](c).Value() }

// finish lets the delayed goroutines go on, and lets time pass until no timer runs.
func finish() {
	BeginStep(false, Way{})
	for Settle(); !Live.IsOver() && (len(Live.Held) > 0 || Earliest() != nil); Settle() {
		if len(Live.Held) > 0 {
			Live.Held[0].Release()
		} else {
			fireNext()
		}
	}
	EndStep(2)
}

func fireNext() {
	next := Earliest()
	Live.Now = next.When
	next.Fire()
}

// outcomes runs a program in each way that one step can go, each time in a new life. It returns
// the different results, sorted. `program` returns the function that reads its result at the end.
func outcomes(program func() (result func() string)) []string {
	var all []string
	for ways := []Way{{}}; len(ways) > 0; ways = ways[1:] {
		var result func() string
		start(func() {})
		step(ways[0], func() { result = program() })
		for k := 1; ways[0] == (Way{}) && k <= Live.Choices.Counts.Offered(); k++ {
			ways = append(ways, Way{Choice: Live.Choices.Counts.Way(k)})
		}
		finish()
		text := Live.Panic + Live.Unsupported
		if text == "" {
			text = result()
		}
		all = append(Without(all, text), text)
	}
	sort.Strings(all)
	return all
}

// set changes a global until the test ends. The shapes of structs depend on some globals.
func set[T any](t *testing.T, global *T, value T) {
	before := *global
	*global = value
	forgetShapes()
	t.Cleanup(func() {
		*global = before
		forgetShapes()
	})
}

// forSeeds stops at the first seed that fails.
func forSeeds(t *testing.T, count int, test func(random *rand.Rand)) {
	t.Helper()
	for seed := 0; seed < count; seed++ {
		if test(rand.New(rand.NewSource(int64(seed)))); t.Failed() {
			t.Fatal("the seed is", seed)
		}
	}
}

func expect[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("\n got %#v\nwant %#v", got, want)
	}
}
