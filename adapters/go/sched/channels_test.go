// These tests compare our channels with Go's own. Ours use a real channel only as a key, so one
// channel can serve both sides of a comparison.

package sched

import (
	"fmt"
	"math/rand"
	"sort"
	"testing"
)

// An action never waits. It says what has happened, once with Go's channels and once with ours.
type action struct {
	real, ours func(c chan int, value int) string
}

var (
	trySend = action{
		func(c chan int, value int) string {
			select {
			case c <- value:
				return "sent"
			default:
				return "waits"
			}
		},
		func(c chan int, value int) string {
			if TrySelect(Out[int](c)(value)) == 0 {
				return "sent"
			}
			return "waits"
		}}
	tryReceive = action{
		func(c chan int, _ int) string {
			select {
			case value, ok := <-c:
				return fmt.Sprint(value, ok)
			default:
				return "waits"
			}
		},
		func(c chan int, _ int) string {
			if in := In[int](c); TrySelect(in.Case) == 0 {
				return fmt.Sprint(in.Both())
			}
			return "waits"
		}}
	measure = action{
		func(c chan int, _ int) string { return fmt.Sprint(len(c), cap(c)) },
		func(c chan int, _ int) string { return fmt.Sprint(Len(c), Cap(c)) }}
	shut = action{
		func(c chan int, _ int) string { close(c); return "closed" },
		func(c chan int, _ int) string { Close(c); return "closed" }}
)

func orPanic(f func(chan int, int) string, c chan int, value int) (text string) {
	defer func() {
		if cause := Recovered(recover()); cause != nil {
			text = fmt.Sprint("panic: ", cause)
		}
	}()
	return f(c, value)
}

func TestOperationsThatDoNotWaitAreAsInGo(t *testing.T) {
	common := []action{trySend, trySend, tryReceive, measure}
	forSeeds(t, 200, func(random *rand.Rand) {
		channels := []chan int{nil, make(chan int), make(chan int, 1), make(chan int, 3)}
		start(func() {
			for k := 1; k <= 60; k++ {
				c, one := channels[random.Intn(len(channels))], common[random.Intn(len(common))]
				if random.Intn(20) == 0 {
					one = shut
				}
				expect(t, orPanic(one.ours, c, k), orPanic(one.real, c, k))
			}
		})
		expect(t, len(Goroutines()), 0)
	})
}

func TestASelectTakesExactlyTheCasesThatGoCouldTake(t *testing.T) {
	forSeeds(t, 200, func(random *rand.Rand) {
		var channels [4]chan int
		var filled [4]int
		var want []string
		for k := range channels {
			channels[k] = make(chan int, random.Intn(3))
			for filled[k] = random.Intn(cap(channels[k]) + 1); len(channels[k]) < filled[k]; {
				channels[k] <- 0
			}
			if []action{trySend, tryReceive}[k%2].real(channels[k], 0) != "waits" {
				want = append(want, fmt.Sprint(k))
			}
		}
		if want == nil {
			want = []string{"-1"}
		}
		expect(t, outcomes(func() func() string {
			var cases []*Case
			for k, c := range channels {
				for Len(c) < filled[k] {
					Out[int](c)(0).take()
				}
				cases = append(cases, []*Case{Out[int](c)(0), In[int](c).Case}[k%2])
			}
			chosen := TrySelect(cases...)
			return func() string { return fmt.Sprint(chosen) }
		}), want)
	})
}

// A machine runs a pipeline.
type machine struct {
	spawn   func(line int, f func())
	send    func(chan int, int)
	receive func(chan int) (int, bool)
	close   func(chan int)
}

// Each channel has one sender and one receiver, so every schedule gives the same result.
func (m machine) pipeline(rooms, lines []int) (result []int) {
	first := make(chan int, rooms[0])
	m.spawn(1+lines[0], func() {
		for value := 1; value <= 5; value++ {
			m.send(first, value)
		}
		m.close(first)
	})
	last := first
	for k := 1; k < len(rooms); k++ {
		in, out, sum := last, make(chan int, rooms[k]), k
		m.spawn(1+lines[k], func() {
			for value, ok := m.receive(in); ok; value, ok = m.receive(in) {
				sum = 3*sum + value
				m.send(out, sum)
			}
			m.close(out)
		})
		last = out
	}
	for value, ok := m.receive(last); ok; value, ok = m.receive(last) {
		result = append(result, value)
	}
	return result
}

func TestAPipelineGivesGosResultInEveryVariant(t *testing.T) {
	real := machine{func(_ int, f func()) { go f() }, func(c chan int, value int) { c <- value },
		func(c chan int) (int, bool) { value, ok := <-c; return value, ok },
		func(c chan int) { close(c) }}
	ours := machine{func(line int, f func()) { Go(f, sites[line]) }, send[int],
		func(c chan int) (int, bool) { return Receive[int](c).Both() }, func(c chan int) { Close(c) }}
	forSeeds(t, 40, func(random *rand.Rand) {
		rooms, lines := []int{random.Intn(3), random.Intn(3), random.Intn(3)}, random.Perm(3)
		expect(t, outcomes(func() func() string {
			var result []int
			Go(func() { result = ours.pipeline(rooms, lines) }, sites[4])
			return func() string { return fmt.Sprint(result) }
		}), []string{fmt.Sprint(real.pipeline(rooms, lines))})
	})
}

func TestCloseWakesAllWhoWait(t *testing.T) {
	var seen []string
	empty, full := make(chan int), make(chan int)
	start(func() {
		for k := 0; k < 2; k++ {
			Go(func() {
				value, ok := Receive[int](empty).Both()
				seen = append(seen, fmt.Sprint(value, ok))
			}, sites[1])
			Go(func() {
				text := orPanic(func(c chan int, _ int) string { send(c, 1); return "sent" }, full, 0)
				seen = append(seen, text)
			}, sites[2])
		}
	})
	nextStep(func() { Close(empty); Close(full) })
	sort.Strings(seen)
	expect(t, seen, []string{"0 false", "0 false", "panic: send on closed channel",
		"panic: send on closed channel"})
}

func TestAWaitingSelectTakesOneCaseAndLeavesTheOthers(t *testing.T) {
	a, b := make(chan int), make(chan int)
	got := ""
	start(func() {
		first, second := In[int](a), In[int](b)
		chosen := Select(first.Case, second.Case)
		got = fmt.Sprint(chosen, first.Value(), second.Value())
	})
	nextStep(func() {
		expect(t, trySend.ours(b, 7), "sent")
		expect(t, trySend.ours(a, 8), "waits")
	})
	expect(t, got, "1 0 7")
}

func TestAChannelIsEmptyAndOpenInTheNextIncarnation(t *testing.T) {
	c := make(chan int, 1)
	start(func() { send(c, 1); Close(c) })
	start(func() { expect(t, tryReceive.ours(c, 0), "waits") })
}
