// Each race must show in some variant of a step, and in none once the race is fixed.

package sched

import (
	"fmt"
	"math/rand"
	"testing"

	"scrutineer/choice"
	"scrutineer/node"
	"scrutineer/step"
)

func TestEachVariantChangesOneChoice(t *testing.T) {
	forSeeds(t, 50, func(random *rand.Rand) {
		sizes := [3]int{1 + random.Intn(4), 1 + random.Intn(4), 1 + random.Intn(4)}
		want := [][3]int{{}}
		for place, size := range sizes {
			for value := 1; value < size; value++ {
				want = append(want, [3]int{})
				want[len(want)-1][place] = value
			}
		}
		start(func() {})
		for number := range want {
			stepWith(choice.Variant{Number: number}, func() {
				for place, size := range sizes {
					expect(t, step.Choose(choice.SelectCase, size), want[number][place])
				}
			})
			expect(t, step.Current.Choices.Counts[choice.First], len(want)-1)
		}
	})
}

func TestWhereAStepHasChoices(t *testing.T) {
	lock := func() { new(RWMutex).Take(writing) }
	lockAndUnlock := func() { m := new(RWMutex); m.Take(writing); m.Release(writing) }
	repeat := func(f func()) func() { return func() { f(); f(); f(); f(); f() } }
	for name, one := range map[string]struct {
		code             func()
		choices, further int
	}{
		"each go of a loop":        {repeat(func() { Go(func() {}, sites[1]) }), 5, 0},
		"a first lock":             {lock, 0, 0},
		"a first lock after touch": {func() { Touch(); lock() }, 0, 1},
		"a second lock":            {func() { lockAndUnlock(); lock() }, 1, 0},
		"a lock under a lock":      {func() { lock(); lock() }, 0, 1},
		"a lock after a reply":     {func() { lockAndUnlock(); me.Refresh(); lock() }, 0, 0},
		"a line, at most twice":    {repeat(lockAndUnlock), 2, 0},
		"a second send":            {func() { c := make(chan int, 2); send(c, 1); send(c, 2) }, 1, 0},
		"TryLock":                  {repeat(func() { new(RWMutex).Try(writing) }), 0, 0},
		"a timer's function":       {repeat(func() { AfterFunc(0, func() {}) }), 0, 4},
	} {
		t.Run(name, func(t *testing.T) {
			start(one.code)
			expect(t, step.Current.Choices.Counts.Offered(), 0)
			nextStep(one.code)
			expect(t, step.Current.Choices.Counts[:choice.Third], []int{one.choices, one.further})
		})
	}
}

func TestEachGoroutineMayBeTheLateOne(t *testing.T) {
	expect(t, outcomes(func() func() string {
		order := ""
		for line := 1; line <= 3; line++ {
			name := fmt.Sprint(line)
			Go(func() { order += name }, sites[line])
		}
		return func() string { return order }
	}), []string{"123", "132", "231"})
}

func TestAPreemptionFindsALostUpdate(t *testing.T) {
	counts := func(letsGo bool) []string {
		return outcomes(func() func() string {
			var m RWMutex
			count := 0
			for line := 1; line <= 2; line++ {
				Go(func() {
					m.Take(writing)
					read := count
					if letsGo {
						m.Release(writing)
						m.Take(writing)
					}
					count = read + 1
					m.Release(writing)
				}, sites[line])
			}
			return func() string { return fmt.Sprint(count) }
		})
	}
	expect(t, counts(true), []string{"1", "2"})
	expect(t, counts(false), []string{"2"})
}

func TestATimersFunctionMayRunAfterStop(t *testing.T) {
	expect(t, outcomes(func() func() string {
		var timer *Timer
		order := ""
		at(1, func() { timer = AfterFunc(0, func() { order += "function; " }) })
		Spawn(sites[2], func() { order += fmt.Sprint("Stop is ", timer.Stop(), "; ") })
		return func() string { return order }
	}), []string{"Stop is false; function; ", "function; Stop is false; "})
}

type termObserver struct {
	node.Unobserved
	term *int
}

func (o termObserver) ViewAndDisk() string { return fmt.Sprint(*o.term) }

// No reader that takes the outer lock could see the view in between.
func TestNoPreemptionShowsAChangeHalfDone(t *testing.T) {
	term := 0
	for change, held := range []int{1, 0} {
		var outer, inner RWMutex
		start(func() { node.Current.Observer = termObserver{term: &term} })
		stepWith(choice.Variant{Group: choice.Second, Number: 1}, func() {
			outer.Take(writing)
			term += change
			inner.Take(writing)
		})
		expect(t, len(live.preempted), held)
	}
}
