// These tests cover the state of a whole node: goroutines, channels, locks, timers and timestamps.

package sched

import (
	"math/rand"
	"testing"
	"time"

	"scrutineer/clock"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/state"
)

func TestTheTextOfANode(t *testing.T) {
	var node struct {
		mutex RWMutex
		votes chan int
	}
	start(func() {
		node.votes = make(chan int)
		state.AddRoot("node", &node)
		term := 3
		spawn(1, func() { node.mutex.Take(writing); at(2, func() { send(node.votes, 7) }) }, &term)
		spawn(3, func() { Sleep(time.Second) })
	})
	expect(t, state.Text(), `{"node":{"mutex":"locked","votes":{"room":0,"queue":[]}},`+
		`"(goroutines)":{`+
		`"a.go:1":[{"since the start":true,"locks":"1",`+
		`"frames":[{"(at)":"a.go:1","x":3},{"(at)":"a.go:2"}],"waits for":["same as 0",{"int":7}]}],`+
		`"a.go:3":[{"since the start":true,"sleeps":"a.go:3 1s","frames":[{"(at)":"a.go:3"}]}]}}`)
}

func TestAllThatDecidesTheFutureShows(t *testing.T) {
	var m RWMutex
	c, changing := make(chan int, 1), &program.Site{Where: "a.go:1", Order: 1, Names: []string{"&x"}}
	nap := func() { Sleep(1) }
	napWith := func(x *int) { Go(func() { Enter().At(changing, x); nap() }, changing) }
	after := func(x int) *Timer { return AfterFunc(1, state.Closure(func() { x++ }, sites[1], &x)) }
	names := map[string]string{}
	for name, program := range map[string]func(){
		"nothing":            func() {},
		"a value":            func() { send(c, 1) },
		"another value":      func() { send(c, 2) },
		"a closed channel":   func() { Close(c) },
		"a receiver":         func() { receive(c) },
		"a sender":           func() { send(c, 1); send(c, 1) },
		"another sender":     func() { send(c, 1); send(c, 2) },
		"a writer":           func() { m.Take(writing) },
		"a reader":           func() { m.Take(reading) },
		"two readers":        func() { m.Take(reading); m.Take(reading) },
		"a sleeper":          nap,
		"a longer sleep":     func() { Sleep(2) },
		"another line":       func() { at(1, nap) },
		"a variable":         func() { x := 1; spawn(1, nap, &x) },
		"its other value":    func() { x := 2; spawn(1, nap, &x) },
		"a shared variable":  func() { x := 1; napWith(&x); napWith(&x) },
		"two own variables":  func() { x, y := 1, 1; napWith(&x); napWith(&y) },
		"a timer's function": func() { after(1) },
		"another closure":    func() { after(2) },
		"a failure":          func() { node.Current.HasHadTrouble = true },
	} {
		start(func() { m = RWMutex{}; state.AddRoot("c", &c); state.AddRoot("m", &m); program() })
		if other := names[state.Text()]; other != "" {
			t.Errorf("%q and %q have one state: %s", name, other, state.Text())
		}
		names[state.Text()] = name
	}
}

// Only a pointer distinguishes these goroutines, so they run in the order of their starts.
func TestTheOrderOfStartsDoesNotShow(t *testing.T) {
	stateAfter := func(order []int) string {
		start(func() {
			shared := &vertex{}
			for _, k := range order {
				x := &vertex{k, [2]*vertex{shared}}
				spawn(1+k%2, func() { Sleep(1) }, &x)
			}
		})
		return state.Text()
	}
	forSeeds(t, 30, func(random *rand.Rand) {
		expect(t, stateAfter(random.Perm(6)), stateAfter(random.Perm(6)))
	})
}

func TestAGoroutineShowsOnlyIfSomebodyCanWakeIt(t *testing.T) {
	first, second := make(chan int), make(chan int)
	start(func() {
		spawn(1, func() { receive(second) })
		spawn(2, func() { receive(first) }, &second)
	})
	expect(t, state.Text(), `{"(goroutines)":{}}`)
	state.AddRoot("second", &second)
	expect(t, state.Dump().Tasks, 1)
	state.DropRoot("second")
	state.AddRoot("first", &first)
	expect(t, state.Dump().Tasks, 2)
}

func TestOnlyTheExactClockShowsTheTimeLeft(t *testing.T) {
	var timer *Timer
	start(func() {
		at(1, func() { timer, _ = NewTimer(clock.SendsOnce); timer.Reset(3 * time.Second) })
	})
	clock.Skip(time.Second)
	expect(t, state.TextOf(timer, 0), `{"ticks":0,"timer":"a.go:1 3s"}`)
	clock.UseExact()
	defer clock.Configure(clock.Settings{})
	expect(t, state.TextOf(timer, 0), `{"ticks":0,"timer":"a.go:1 3s, due in 2s"}`)
	timer.Stop()
	expect(t, state.TextOf(timer, 0), `{"ticks":0,"timer":"stopped"}`)
}

func TestOfThePastOnlyTheOrderShows(t *testing.T) {
	forSeeds(t, 50, func(random *rand.Rand) {
		pass := func() { clock.Skip(time.Duration(1+random.Intn(5000)) * time.Millisecond) }
		var stamps [4]any
		Restart()
		pass()
		stamps[1] = Now()
		pass()
		stamps[0] = Now().UnixMilli()
		pass()
		stamps[2], stamps[3] = Now().UnixNano(), Now().Add(time.Second)
		state.AddRoot("stamps", &stamps)
		expect(t, state.Text(), `{"stamps":[{"int64":"past"},{"time.Time":"past"},{"int64":"now"},`+
			`{"time.Time":"now + 1s"}],"(goroutines)":{},"(order of the past)":[1,0]}`)
	})
}

// If age decided who runs first, two histories would have one state, and behave differently.
func TestTheAgeOfAGoroutineDecidesNothing(t *testing.T) {
	var orders [][]int
	for _, starts := range [][]int{{1, 2}, {2, 1}} {
		var order []int
		gate := make(chan int)
		start(func() { state.AddRoot("gate", &gate) })
		for _, number := range starts {
			peer := &pair{a: number}
			nextStep(func() {
				spawn(1, func() {
					receive(gate)
					order = append(order, peer.a)
				}, &peer)
			})
		}
		nextStep(func() { Close(gate) })
		orders = append(orders, order)
	}
	expect(t, orders[0], orders[1])
}

func TestGoroutinesThatPointToEqualElementsAreNotDuplicates(t *testing.T) {
	texts := map[string]bool{}
	for _, order := range [][]int{{0, 1}, {1, 0}, {0, 0}} {
		peers, never := make([]pair, 2), state.WaitPoint{}
		start(func() { state.AddRoot("peers", &peers); state.AddRoot("never", &never) })
		for _, k := range order {
			own := &peers[k]
			nextStep(func() { spawn(1, func() { Park(&never) }, &own) })
		}
		texts[state.Text()] = true
	}
	expect(t, len(texts), 2)
}

type pair struct{ a, b int }

type vertex struct {
	label int
	edges [2]*vertex
}
