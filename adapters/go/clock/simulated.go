// A simulation stores no states, so its clock keeps all timestamps as they are.

package clock

import (
	"fmt"
	"math/rand"
	"sort"
	"time"

	"scrutineer/program"
	"scrutineer/trail"
)

// realBesideStore is the clock of whole clients. It keeps the greeting and the inputs of ticks.
type realBesideStore struct{ *real }

// WakeConstructor leaves a start asleep, because its clock must not run ahead of the store's.
func (realBesideStore) WakeConstructor() bool { return false }

func (realBesideStore) PollInterval() time.Duration       { return local{}.PollInterval() }
func (realBesideStore) CheckCompared(time.Duration) error { return nil }
func (realBesideStore) CheckShown(string, []byte) error   { return nil }

type simulatedTicks struct{ *ticks }

func (c *ticks) Simulate(random *rand.Rand) RealTimers {
	if program.Build.HasWholeClients {
		r := realBesideStore{&real{c, random}}
		switchTo(r)
		return r
	}
	switchTo(simulatedTicks{newTicks(c.options, LongestTimer)}) // Only traces use this memory.
	return nil
}

// Survey needs no dump, so it also lists timers that the code has dropped. Firing one does nothing.
// The awaited timers come first, so that the names of their inputs do not depend on the others.
func (simulatedTicks) Survey(uint64) Survey {
	var due []*Timer
	for _, t := range running {
		if t.isDue() {
			due = append(due, t)
		}
	}
	if len(due) > 1 {
		sort.SliceStable(due, func(i, j int) bool {
			if isAwaited := due[i].IsAwaited(); isAwaited != due[j].IsAwaited() {
				return isAwaited
			}
			return due[i].site.Key < due[j].site.Key
		})
	}
	return Survey{Due: due}
}

// Offer leaves preempted goroutines to the request `resume`.
func (c simulatedTicks) Offer(pending Pending) (inputs, due []string) {
	pending.Resumes = nil
	return c.ticks.Offer(pending)
}

// CheckCompared accepts any length, because a simulation claims nothing about other moments.
func (simulatedTicks) CheckCompared(time.Duration) error { return nil }

// lengthOf lets a timer that ends between two ticks fire at the later one. A real timer may be that
// late, but a finding has to say so.
func (c simulatedTicks) lengthOf(t *Timer, wanted time.Duration) (time.Duration, error) {
	if grid := c.options; trail.Watching && wanted > 0 && wanted%grid.Tick != 0 {
		trail.Say(fmt.Sprintf("the timer of %s lasts %v, and fires only at the next tick of %v",
			t.site.Where, wanted.Round(time.Microsecond), grid.Tick))
	}
	return wanted, nil
}
