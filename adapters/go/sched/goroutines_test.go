package sched

import (
	"errors"
	"math/rand"
	"runtime"
	"strings"
	"testing"
	"time"

	"scrutineer/clock"
	"scrutineer/node"
	"scrutineer/state"
	"scrutineer/step"
)

func TestAGoroutineRunsUntilItWaits(t *testing.T) {
	var order []string
	c := make(chan int)
	start(func() {
		Go(func() {
			order = append(order, "child begins")
			send(c, 1)
			order = append(order, "child has sent")
		}, sites[1])
		order = append(order, "parent goes on")
		receive(c)
		order = append(order, "parent has received")
	})
	expect(t, order,
		[]string{"parent goes on", "child begins", "child has sent", "parent has received"})
	expect(t, len(Goroutines()), 0)
}

// Age is not part of the state, so it must not decide what happens next.
func TestPlaceAndVariablesDecideWhoRunsFirst(t *testing.T) {
	forSeeds(t, 50, func(random *rand.Rand) {
		var order []int
		start(func() {
			for _, k := range random.Perm(9) {
				k, x := k, k%3
				Go(func() { order = append(order, k) }, sites[1+k/3], &x)
			}
		})
		expect(t, order, []int{0, 1, 2, 3, 4, 5, 6, 7, 8})
	})
}

func TestWakingReachesOnlyTheWaitersOfOnePoint(t *testing.T) {
	var marks [2]state.WaitPoint
	var woken []int
	start(func() {
		for k := 1; k <= 5; k++ {
			k := k
			Go(func() { Park(&marks[k%2]); woken = append(woken, k) }, sites[k])
		}
	})
	nextStep(func() { WakeOne(&marks[1]) })
	expect(t, woken, []int{1})
	nextStep(func() { WakeAll(&marks[1]) })
	expect(t, woken, []int{1, 3, 5})
}

func TestNoGoroutineOutlivesARestart(t *testing.T) {
	var seen []string
	start(func() {
		defer func() { seen = append(seen, "unwound") }()
		func() {
			defer func() { Recovered(recover()) }()
			Select()
		}()
		seen = append(seen, "recovered")
	})
	Spawn(sites[1], func() { seen = append(seen, "begun too late") })
	Restart()
	expect(t, seen, []string{"unwound"})
	expect(t, len(Goroutines()), 0)
	expect(t, node.IsOver(), false)
}

func TestIncarnationsShareTheirThreads(t *testing.T) {
	incarnate := func() {
		start(func() {
			for k := 0; k < 10; k++ {
				Go(func() { Select() }, sites[1])
			}
		})
		Restart()
	}
	incarnate()
	threads := len(idleThreads)
	incarnate()
	expect(t, threads >= 11, true)
	expect(t, len(idleThreads), threads)
}

func TestGoexitEndsOnlyItsGoroutine(t *testing.T) {
	ran := 0
	start(func() {
		Go(func() { ran++ }, sites[1])
		runtime.Goexit()
	})
	nextStep(func() { ran++ })
	expect(t, ran, 2)
	expect(t, node.IsOver(), false)
}

func TestAnExitIsABugUnlessItIsMeant(t *testing.T) {
	failure := errors.New("disk full")
	for _, one := range []struct {
		end           func()
		hasHadTrouble bool
		panic, exit   string
	}{
		{func() { ExitWith(0) }, false, "", "os.Exit(0)"},
		{func() { ExitWith(1) }, false, "os.Exit(1)", ""},
		{func() { ExitWith(1) }, true, "", "os.Exit(1)"},
		{func() { panic(failure) }, false, "panic: disk full", ""},
		{func() { panic(failure) }, true, "", "panic: disk full"},
		{func() { panic("two leaders") }, true, "panic: two leaders", ""},
		{func() { Close(chan int(nil)) }, true, "panic: close of nil channel", ""},
	} {
		start(func() {
			node.Current.HasHadTrouble = one.hasHadTrouble
			Go(func() { t.Error("a goroutine runs after the end") }, sites[1])
			one.end()
		})
		expect(t, strings.TrimSuffix(node.Current.Panic, " at "), one.panic)
		expect(t, strings.TrimSuffix(node.Current.Exit, " at "), one.exit)
	}
}

func TestAViewThatWaitsIsRefused(t *testing.T) {
	start(func() { Outside(func() { Select() }) })
	expect(t, node.Ending(), "View and Disk must not wait; read the fields of the node instead")
}

func TestAStepWithoutEndIsRefused(t *testing.T) {
	c := make(chan int)
	start(func() {
		Go(func() {
			for {
				receive(c)
			}
		}, sites[1])
		for {
			send(c, 0)
		}
	})
	_, why, _ := strings.Cut(node.Ending(), ": ")
	expect(t, why,
		"goroutines wake each other for ever; let one of them sleep, or wait for a message")
}

func TestABusyWaitRestsUntilAnotherGoroutineHasRun(t *testing.T) {
	isSet, hasSeen := false, false
	start(func() {
		for !isSet {
			if Poll(); Spins() {
				Rest()
			}
		}
		hasSeen = true
	})
	expect(t, hasSeen, false)
	nextStep(func() { isSet = true })
	expect(t, hasSeen, true)
	expect(t, clock.SinceEpoch(), 0)
}

func TestOnlyEqualGoroutinesAreKeptFromPilingUp(t *testing.T) {
	c := make(chan int)
	bound := []string{"equal goroutines pile up at a.go:1, so the oldest never runs again"}
	for _, one := range []struct {
		wait         func()
		stride, left int
		bounds       []string
	}{
		{func() { receive(c) }, 0, 2, bound},
		{func() { Sleep(time.Second) }, 0, 1, bound},
		{func() { receive(c) }, 1, 5, nil},
	} {
		start(func() { state.AddRoot("c", &c) })
		for k := 0; k < 5; k++ {
			x := k * one.stride
			nextStep(func() { spawn(1, one.wait, &x) })
		}
		expect(t, len(Goroutines()), one.left)
		expect(t, step.Current.Bounds, one.bounds)
	}
}
