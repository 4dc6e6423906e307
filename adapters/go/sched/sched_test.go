// The tests of this package share these functions. A test takes the role of package server: it
// starts a node, and runs steps. Its goroutines are written as the rewriter would write them.

package sched

import (
	"fmt"
	"math/rand"
	"reflect"
	"sort"
	"testing"

	"scrutineer/choice"
	"scrutineer/clock"
	"scrutineer/lists"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/step"
)

// sites[k] is line k of a program that has no source.
var sites = func() (all [10]*program.Site) {
	for k := range all {
		all[k] = &program.Site{Where: fmt.Sprint("a.go:", k), Order: k, Names: []string{"x", "y"}}
	}
	return all
}()

// start begins an incarnation, and runs f in its first goroutine. A start has no choices.
func start(f func()) {
	Restart()
	BeginStep(step.Options{IsStart: true})
	settle(f)
}

// nextStep runs f in a new goroutine, as the next event of the node.
func nextStep(f func()) { stepWith(choice.Variant{}, f) }

func stepWith(variant choice.Variant, f func()) {
	BeginStep(step.Options{Variant: variant})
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

// finish lets the preempted goroutines go on, and lets time pass until no timer runs.
func finish() {
	BeginStep(step.Options{})
	for Settle(); !node.IsOver() && (len(live.preempted) > 0 || len(clock.Running()) > 0); Settle() {
		if len(live.preempted) > 0 {
			live.preempted[0].Resume()
		} else {
			clock.FireNext()
		}
	}
	EndStep(2)
}

// outcomes runs a program in each variant of one step, each time after a restart. It returns
// the different results, sorted. `code` returns the function that reads its result at the end.
func outcomes(code func() (result func() string)) []string {
	var all []string
	for variants := []choice.Variant{{}}; len(variants) > 0; variants = variants[1:] {
		var result func() string
		start(func() {})
		stepWith(variants[0], func() { result = code() })
		counts := step.Current.Choices.Counts
		for k := 1; variants[0] == (choice.Variant{}) && k <= counts.Offered(); k++ {
			variants = append(variants, counts.Variant(k))
		}
		finish()
		text := node.Ending()
		if text == "" {
			text = result()
		}
		all = append(lists.Without(all, text), text)
	}
	sort.Strings(all)
	return all
}

// set changes a global until the test ends.
func set[T any](t *testing.T, global *T, value T) {
	before := *global
	*global = value
	t.Cleanup(func() {
		*global = before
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
