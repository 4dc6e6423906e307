// Tests of wire.go. tests/node_examples.sh also runs them beside a copy of that file alone.

package main

import (
	"encoding/json"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"unsafe"
)

// Reflection may not use what it finds in an unexported field, so every value is tried in one.
type private[T any] struct{ value T }

func one() int { return 1 }
func two() int { return 2 }

func filled(k int) *private[sync.Map] {
	m := &private[sync.Map]{}
	for i := 0; i < 20; i++ {
		m.value.Store(i, "same")
	}
	m.value.Store("last", k)
	return m
}

// copied returns the struct itself, without an address. go vet would refuse a plain copy.
func copied(pointer any) any { return reflect.ValueOf(pointer).Elem().Interface() }

func queue(values ...int) chan int {
	c := make(chan int, 3)
	for _, value := range values {
		c <- value
	}
	return c
}

// Each makes a new value, which differs for 0 and 1.
var makers = map[string]func(k int) any{
	"atomic.Pointer": func(k int) any {
		p := &private[atomic.Pointer[int]]{}
		p.value.Store(&k)
		return p
	},
	"atomic.Pointer, nil or not": func(k int) any {
		p := &private[atomic.Pointer[[]int]]{}
		p.value.Store([]*[]int{nil, new([]int)}[k])
		return copied(p)
	},
	"atomic.Value": func(k int) any {
		p := &private[atomic.Value]{}
		p.value.Store(private[int]{k})
		return p
	},
	"sync.Map":               func(k int) any { return filled(k) },
	"sync.Map, by value":     func(k int) any { return copied(filled(k)) },
	"sync.Map, in interface": func(k int) any { return private[any]{copied(filled(k))} },
	"sync.Map, in map": func(k int) any {
		return private[map[int]any]{map[int]any{0: copied(filled(k))}}
	},
	"held lock": func(k int) any {
		p := &private[sync.RWMutex]{}
		for ; k > 0; k-- {
			p.value.RLock()
		}
		return p
	},
	"sync.WaitGroup": func(k int) any {
		p := &private[sync.WaitGroup]{}
		p.value.Add(k + 1)
		return p
	},
	"channel":          func(k int) any { return private[<-chan int]{queue(7, k)} },
	"channel, in turn": func(k int) any { return queue(k, 1-k) },
	"channel, room":    func(k int) any { return make(chan int, k) },
	"channel, closed with contents": func(k int) any {
		c := queue(k)
		close(c)
		return c
	},
	"channel, closed or not": func(k int) any {
		c := make(chan struct{})
		if k == 1 {
			close(c)
		}
		return c
	},
	"function":             func(k int) any { return private[any]{[]any{one, two}[k]} },
	"function, nil or not": func(k int) any { return []func() int{nil, one}[k] },
	"slice, nil or empty":  func(k int) any { return [][]int{nil, {}}[k] },
	"bytes, nil or empty":  func(k int) any { return [][]byte{nil, {}}[k] },
	"pointer to nil":       func(k int) any { return []**int{nil, new(*int)}[k] },
}

func TestDumpTellsValuesApart(t *testing.T) {
	for name, maker := range makers {
		first, again, other := Dump(maker(0)), Dump(maker(0)), Dump(maker(1))
		if string(first) != string(again) || string(first) == string(other) || !json.Valid(other) {
			t.Errorf("%s: %s, again %s, and the other %s", name, first, again, other)
		}
	}
}

func TestDumpIgnoresTheWayToAValue(t *testing.T) {
	wrapped := queue(8, 9, 1)
	<-wrapped
	<-wrapped
	wrapped <- 2
	emptied := filled(0)
	emptied.value.Store("gone", 0)
	emptied.value.Delete("gone")
	for _, pair := range [][2]any{{wrapped, queue(1, 2)}, {emptied, filled(0)}} {
		if first, second := Dump(pair[0]), Dump(pair[1]); string(first) != string(second) {
			t.Errorf("%s differs from %s", first, second)
		}
	}
	if len(wrapped) != 2 || <-wrapped != 1 {
		t.Error("Dump has changed a channel")
	}
}

func TestDumpEndsCycles(t *testing.T) {
	var m sync.Map
	var p atomic.Pointer[any]
	c := make(chan any, 1)
	var all any = []any{&m, &p, c}
	m.Store(0, all)
	p.Store(&all)
	c <- all
	if text := Dump(all); !json.Valid(text) {
		t.Errorf("%s", text)
	}
}

type timer struct{ fire func() }

type testNode struct {
	host    *Host
	timers  []timer
	raw     unsafe.Pointer
	logf    func()
	surplus any
}

func (n *testNode) Input(name string) {
	switch name {
	case "cut":
		n.host.Bound("the queue is full")
		n.host.Bound("the queue is full")
	case "write late":
		n.host.Send("n1", Object{})
		n.host.Store(1)
	case "arm":
		n.timers = append(n.timers, timer{func() { n.raw = nil }})
	case "hide":
		n.surplus = func() { n.raw = nil }
	}
}
func (n *testNode) Deliver(string, Body) {}
func (n *testNode) Report() Report       { return Report{State: Dump(n, "logf")} }

func startTestNode(host *Host) Adapter { return &testNode{host: host} }

type testAnswer struct {
	Version      int
	Assumes      []string
	Bound, Panic string
	Points       []any `json:"crash_points"`
	Disk         json.Number
}

// talk says hello, starts n1, and gives it the inputs. It returns the first and the last answer.
func talk(start func(*Host) Adapter, inputs ...string) (hello, last testAnswer) {
	server := wireServer{parsed: map[string]*wireRequest{},
		program: Program{Name: "test", Assumes: []string{"no send fails"}, Start: start}}
	ask := func(request string) (answer testAnswer) {
		Body(server.answer([]byte(request))).Decode(&answer)
		return answer
	}
	hello = ask(`{"type":"hello","nodes":["n1"]}`)
	last = ask(`{"type":"start","node":"n1"}`)
	for _, name := range inputs {
		last = ask(`{"type":"input","name":"` + name + `"}`)
	}
	return hello, last
}

func TestHelloNamesWhatDumpCannotRead(t *testing.T) {
	hello, last := talk(startTestNode, "arm")
	all := strings.Join(hello.Assumes, "\n")
	for _, part := range []string{"no send fails", "(timer.fire)", "(testNode.raw)", "(logf)"} {
		if !strings.Contains(all, part) {
			t.Errorf("%q lacks %q", all, part)
		}
	}
	if last.Bound != "" || last.Panic != "" {
		t.Errorf("a function that hello has named gives %+v", last)
	}
}

func TestABoundNamesWhatHelloCouldNotForesee(t *testing.T) {
	if _, last := talk(startTestNode, "hide"); !strings.Contains(last.Bound, "testNode.surplus") {
		t.Errorf("%+v", last)
	}
}

func TestABoundBelongsToOneStep(t *testing.T) {
	if _, last := talk(startTestNode, "cut"); last.Bound != "the queue is full" {
		t.Errorf("%+v", last)
	}
	if _, last := talk(startTestNode, "cut", "nothing"); last.Bound != "" {
		t.Errorf("%+v", last)
	}
}

func TestStoreMakesNoCrashPointUnlessTheProgramAsks(t *testing.T) {
	if _, last := talk(startTestNode, "write late"); last.Disk != "1" || last.Points != nil {
		t.Errorf("%+v", last)
	}
}

func TestAStartThatPanicsDoesNotSpoilHello(t *testing.T) {
	hello, last := talk(func(*Host) Adapter { panic("no disk") })
	if hello.Version != 1 || len(hello.Assumes) != 1 || last.Panic != "panic: no disk" {
		t.Errorf("%+v, then %+v", hello, last)
	}
}
