package sched

import (
	"fmt"
	"math/rand"
	"sort"
	"testing"
	"time"

	"scrutineer/clock"
	"scrutineer/program"
)

func TestSleepersWakeInOrderAndOnTime(t *testing.T) {
	forSeeds(t, 100, func(random *rand.Rand) {
		var got, want []time.Duration
		start(func() {
			began := Now()
			for line := 1; line <= 4; line++ {
				first, second := time.Duration(random.Intn(9)), time.Duration(random.Intn(9))
				want = append(want, first, first+second)
				Go(func() {
					for _, length := range []time.Duration{first, second} {
						Sleep(length)
						got = append(got, Now().Sub(began))
					}
				}, sites[line])
			}
		})
		finish()
		sort.Slice(want, func(i, j int) bool { return want[i] < want[j] })
		expect(t, got, want)
	})
}

// The real timer is too long to fire, so the test does not depend on the real clock.
func TestStopAndResetAnswerAsInGo(t *testing.T) {
	forSeeds(t, 50, func(random *rand.Rand) {
		runs, real := 0, time.AfterFunc(time.Hour, func() {})
		start(func() {
			ours := AfterFunc(time.Hour, func() { runs++ })
			for k := 0; k < 10; k++ {
				if random.Intn(2) == 0 {
					expect(t, ours.Stop(), real.Stop())
				} else {
					expect(t, ours.Reset(time.Hour), real.Reset(time.Hour))
				}
			}
		})
		finish()
		expect(t, runs, map[bool]int{true: 1}[real.Stop()])
	})
}

func TestOnlyTheTimersOfGo123DropAnUnreadValue(t *testing.T) {
	for isSynchronous, want := range map[bool]string{
		false: "len 1, cap 1, stopped false, case 0",
		true:  "len 0, cap 0, stopped true, case -1",
	} {
		set(t, &program.Build.HasNewTimers, isSynchronous)
		got := ""
		start(func() {
			timer, c := NewTimer(clock.SendsOnce)
			timer.Reset(1)
			Sleep(2)
			got = fmt.Sprintf("len %d, cap %d, stopped %v, case %d", Len(c), Cap(c), timer.Stop(),
				TrySelect(In[time.Time](c).Case))
		})
		finish()
		expect(t, got, want)
	}
}

func TestATickerDropsTheTicksOfASlowReader(t *testing.T) {
	var ticks []time.Duration
	start(func() {
		began := Now()
		ticker, c := NewTimer(clock.SendsRepeatedly)
		ticker.Reset(10)
		Sleep(35)
		for k := 0; k < 3; k++ {
			ticks = append(ticks, receive(c).Sub(began))
		}
		ticker.Stop()
	})
	finish()
	expect(t, ticks, []time.Duration{10, 40, 50})
}

func TestTimersOfOneLineAndLengthFireTogether(t *testing.T) {
	var fired []string
	after := func(line int, length time.Duration, name string) {
		at(line, func() { AfterFunc(length, func() { fired = append(fired, name) }) })
	}
	start(func() {
		after(1, 2, "longer")
		after(2, 1, "elsewhere")
		after(1, 1, "twin")
		after(1, 1, "twin")
	})
	for _, want := range [][]string{{"twin", "twin"}, {"elsewhere"}, {"longer"}} {
		fired = nil
		nextStep(func() { clock.FireNext() })
		expect(t, fired, want)
	}
}

func TestASleepForEverDoesNotOverflow(t *testing.T) {
	start(func() { clock.Skip(time.Hour); Sleep(1<<63 - 1) })
	expect(t, clock.FireNext() && clock.SinceEpoch() > time.Hour, true)
}
