// The memory is the greatest age of a timestamp that the state distinguishes; see clock/ages.go.

package datastore

import (
	"time"

	"scrutineer/clock"
	"scrutineer/program"
)

// usualMemory returns the default of the setting `memory`. Code mostly compares an age with one of
// its constants. A very long constant is rarely meant for that, and would cost many states.
func usualMemory() (longest time.Duration) {
	const ticksMax = 30
	if options.Memory > 0 || active.Remembers {
		return options.Memory
	}
	for _, length := range program.Build.Durations {
		if length > longest && length <= ticksMax*grid.Tick {
			longest = length
		}
	}
	return grid.RoundUp(longest)
}

// neededMemory belongs to a client that learns the length of its lease only as it runs.
type neededMemory struct {
	lease time.Duration
	// busy says for how long the node has had open calls. It adds to the lease, because the code
	// compares the lease with a time that it has read before these calls.
	busy time.Duration
}

const memoryKey = "memory"

// Remember makes the state distinguish ages up to the length of this lease.
func Remember(lease time.Duration) {
	if m := Kept[neededMemory](memoryKey); lease > m.lease {
		m.lease = grid.RoundUp(lease)
	}
}

// FitMemory is called after each step, with the time that has passed in it.
func FitMemory(passed time.Duration) {
	needed := time.Duration(0)
	if m, isKept := live.kept[memoryKey].(*neededMemory); isKept {
		if !HasOpenCalls() {
			m.busy = 0
		} else if m.busy <= m.lease {
			m.busy += passed
		}
		needed = m.lease + m.busy
	}
	clock.Current().KeepAges(needed)
}

// HasForgotten reports whether the node's calls have taken longer than the lease. The state then no
// longer knows how old the timestamps were when these calls began.
func HasForgotten() bool {
	m := Kept[neededMemory](memoryKey)
	return m.lease > 0 && m.busy > m.lease
}
