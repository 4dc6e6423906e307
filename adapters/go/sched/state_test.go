// The state of a whole node: its goroutines, channels, locks, timers and time stamps.

package sched

import (
	"math/rand"
	"testing"
	"time"
)

func TestTheTextOfANode(t *testing.T) {
	var node struct {
		mutex RWMutex
		votes chan int
	}
	start(func() {
		Roots, node.votes = []Global{{"node", &node}}, make(chan int)
		term := 3
		spawn(1, func() { node.mutex.Take(writing); at(2, func() { send(node.votes, 7) }) }, &term)
		spawn(3, func() { Sleep(time.Second) })
	})
	expect(t, State(), `{"node":{"mutex":"locked","votes":{"room":0,"queue":[]}},"(goroutines)":{`+
		`"a.go:1":[{"since the start":true,"locks":"1",`+
		`"frames":[{"(at)":"a.go:1","x":3},{"(at)":"a.go:2"}],"waits for":["same as 0",{"int":7}]}],`+
		`"a.go:3":[{"since the start":true,"sleeps":"a.go:3 1s","frames":[{"(at)":"a.go:3"}]}]}}`)
}

func TestAllThatDecidesTheFutureShows(t *testing.T) {
	var m RWMutex
	c, changing := make(chan int, 1), &Site{Where: "a.go:1", Order: 1, Names: []string{"&x"}}
	nap := func() { Sleep(1) }
	napWith := func(x *int) { Go(func() { Enter().At(changing, x); nap() }, changing) }
	after := func(x int) *Timer { return AfterFunc(1, Closure(func() { x++ }, sites[1], &x)) }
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
		"a failure":          func() { Live.HasHadTrouble = true },
	} {
		start(func() { m, Roots = RWMutex{}, []Global{{"c", &c}, {"m", &m}}; program() })
		if other := names[State()]; other != "" {
			t.Errorf("%q and %q have one state: %s", name, other, State())
		}
		names[State()] = name
	}
}

// Only a pointer tells these goroutines apart, so they also run in the order of their births.
func TestTheOrderOfBirthsDoesNotShow(t *testing.T) {
	stateAfter := func(order []int) string {
		start(func() {
			shared := &vertex{}
			for _, k := range order {
				x := &vertex{k, [2]*vertex{shared}}
				spawn(1+k%2, func() { Sleep(1) }, &x)
			}
		})
		return State()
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
	expect(t, State(), `{"(goroutines)":{}}`)
	Roots = []Global{{"second", &second}}
	expect(t, len(new(dumper).everything(nil)), 1)
	Roots = []Global{{"first", &first}}
	expect(t, len(new(dumper).everything(nil)), 2)
}

func TestOnlyTheExactClockShowsTheTimeLeft(t *testing.T) {
	var timer *Timer
	start(func() { at(1, func() { timer, _ = NewTimer(false); timer.Reset(3 * time.Second) }) })
	Live.Now += time.Second
	expect(t, dump(t, timer), `{"ticks":0,"timer":"a.go:1 3s"}`)
	set(t, &IsClockExact, true)
	expect(t, dump(t, timer), `{"ticks":0,"timer":"a.go:1 3s, due in 2s"}`)
	timer.Stop()
	expect(t, dump(t, timer), `{"ticks":0,"timer":"stopped"}`)
}

func TestOfThePastOnlyTheOrderShows(t *testing.T) {
	forSeeds(t, 50, func(random *rand.Rand) {
		pass := func() { Live.Now += time.Duration(1+random.Intn(5000)) * time.Millisecond }
		var stamps [4]any
		Restart()
		pass()
		stamps[1] = Now()
		pass()
		stamps[0] = Now().UnixMilli()
		pass()
		stamps[2], stamps[3] = Now().UnixNano(), Now().Add(time.Second)
		Roots = []Global{{"stamps", &stamps}}
		expect(t, State(), `{"stamps":[{"int64":"past"},{"time.Time":"past"},{"int64":"now"},`+
			`{"time.Time":"now + 1s"}],"(goroutines)":{},"(order of the past)":[1,0]}`)
	})
}

// If age decided who runs first, two histories would have one state, and behave differently.
func TestTheAgeOfAGoroutineDecidesNothing(t *testing.T) {
	var orders [][]int
	for _, births := range [][]int{{1, 2}, {2, 1}} {
		var order []int
		gate := make(chan int)
		start(func() { Roots = []Global{{"gate", &gate}} })
		for _, number := range births {
			peer := &pair{a: number}
			step(Way{}, func() {
				spawn(1, func() {
					receive(gate)
					order = append(order, peer.a)
				}, &peer)
			})
		}
		step(Way{}, func() { Close(gate) })
		orders = append(orders, order)
	}
	expect(t, orders[0], orders[1])
}
