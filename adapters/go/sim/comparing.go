// These functions are for programs that compare the simulation with real Go. An adapter for an
// election needs none of them.

package sim

import (
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/step"
)

func requireAlone() {
	if program.AdapterFile != "" {
		sched.Refuse("only the search sends events to a node; set max_signals, max_write_failures or " +
			"max_dial_failures")
	}
}

// SendSignal sends a signal such as "SIGTERM" to a program that runs without a search.
func SendSignal(name string) {
	requireAlone()
	sched.Raise(name)
}

// SendFailure lets a "write" or a "dial" fail in that kind of program. With `at` 1 it is the next.
func SendFailure(kind string, at int) {
	requireAlone()
	sched.BeginStep(step.Options{Fault: step.Fault(kind), FaultAt: at})
}

// IsQuiet reports whether no goroutine is preempted or waits for a timer, so that the program has
// come to its end.
func IsQuiet() bool { return sched.IsQuiet() }
