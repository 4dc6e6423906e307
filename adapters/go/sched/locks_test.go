package sched

import (
	"fmt"
	"math/rand"
	"strings"
	"sync"
	"testing"

	"scrutineer/node"
	"scrutineer/program"
)

const reading, writing = true, false

func TestTryingALockIsAsInGo(t *testing.T) {
	forSeeds(t, 100, func(random *rand.Rand) {
		var ours RWMutex
		var real sync.RWMutex
		try := map[bool]func() bool{reading: real.TryRLock, writing: real.TryLock}
		give := map[bool]func(){reading: real.RUnlock, writing: real.Unlock}
		holds := map[bool]int{}
		start(func() {
			for k := 0; k < 50 && !t.Failed(); k++ {
				if reads := random.Intn(2) == 0; holds[reads] > 0 && random.Intn(3) > 0 {
					holds[reads]--
					ours.Release(reads)
					give[reads]()
				} else if isTaken := try[reads](); ours.Try(reads) != isTaken {
					t.Errorf("Go says %v at operation %d", isTaken, k)
				} else if isTaken {
					holds[reads]++
				}
			}
		})
		expect(t, node.Current.Panic, "")
	})
}

func TestAWriterIsAloneInEveryVariant(t *testing.T) {
	forSeeds(t, 40, func(random *rand.Rand) {
		kinds := random.Intn(16)
		expect(t, outcomes(func() func() string {
			var m RWMutex
			inside, done := map[bool]int{}, 0
			for k := 0; k < 4; k++ {
				reads := kinds>>k&1 == 1
				Go(func() {
					m.Take(reads)
					if inside[reads]++; inside[writing] > 0 && inside[reading]+inside[writing] > 1 {
						panic("a writer has company")
					}
					Sleep(1)
					inside[reads]--
					m.Release(reads)
					done++
				}, sites[1+k])
			}
			return func() string { return fmt.Sprint(done, " are done") }
		}), []string{"4 are done"})
	})
}

func TestAWaitingWriterKeepsNewReadersOut(t *testing.T) {
	var m RWMutex
	start(func() { m.Take(reading) })
	nextStep(func() { m.Take(writing) })
	nextStep(func() { expect(t, m.Try(reading), false) })
}

func TestUnlockingWhatIsNotLockedIsFatal(t *testing.T) {
	for _, misuse := range []func(m *RWMutex){
		func(m *RWMutex) { m.Release(writing) },
		func(m *RWMutex) { m.Release(reading) },
		func(m *RWMutex) { m.Take(reading); m.Release(writing) },
		func(m *RWMutex) { m.Take(writing); m.Release(reading) },
	} {
		start(func() { misuse(&RWMutex{}) })
		expect(t, strings.TrimSuffix(node.Current.Panic, " at "),
			"fatal error: sync: unlock of unlocked mutex")
	}
}

func TestAViewPassesAllLocks(t *testing.T) {
	var m RWMutex
	start(func() { m.Take(writing) })
	Outside(func() { m.Take(writing); m.Release(writing) })
	nextStep(func() { expect(t, m.Try(reading), false) })
}

// lockBoth starts a goroutine at this line, which takes its second lock at the next.
func lockBoth(line int, outer, inner *RWMutex) {
	Go(func() {
		outer.Take(writing)
		at(line+1, func() { inner.Take(writing) })
		inner.Release(writing)
		outer.Release(writing)
	}, sites[line])
}

func TestOnlyOppositeOrdersOfLocksCanDeadlock(t *testing.T) {
	ends := func() string { return "ends" }
	expect(t, outcomes(func() func() string {
		var a, b RWMutex
		lockBoth(1, &a, &b)
		lockBoth(3, &a, &b)
		return ends
	}), []string{"ends"})
	expect(t, outcomes(func() func() string {
		var a, b RWMutex
		lockBoth(1, &a, &b)
		lockBoth(3, &b, &a)
		return ends
	}), []string{"deadlock: the goroutine of a.go:1 waits at a.go:2, and the goroutine of a.go:3 " +
		"waits at a.go:4, each for a lock of the next", "ends"})
}

func TestADeadlockNamesOnlyItsCycle(t *testing.T) {
	var m RWMutex
	start(func() {
		Go(func() { Sleep(1); m.Take(writing) }, sites[1])
		Go(func() { m.Take(writing); Sleep(2); m.Take(writing) }, sites[2])
	})
	finish()
	expect(t, node.Current.Panic,
		"deadlock: the goroutine of a.go:2 waits at a.go:2 for a lock that it holds itself")
}

func TestAParentMayWaitForTheLockThatItsChildGivesBack(t *testing.T) {
	var m RWMutex
	isTaken := false
	start(func() {
		m.Take(writing)
		Go(func() { Sleep(1); m.Release(writing) },
			&program.Site{Where: "a.go:1", Order: 1, Unlocks: true})
		m.Take(writing)
		isTaken = true
	})
	expect(t, node.Current.Panic, "")
	finish()
	expect(t, isTaken, true)
}
