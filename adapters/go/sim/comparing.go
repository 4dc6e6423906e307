// These functions are for programs that compare the simulation with real Go. An adapter for an
// election needs none of them.

package sim

import (
	"time"

	"scrutineer/network"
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

// BreakConnections ends that kind of program's connections, as a fault of the network does.
func BreakConnections() {
	requireAlone()
	network.WatchIdleConnections()
	sched.Sleep(time.Millisecond)
	network.Fail.Apply()
	sched.Sleep(time.Millisecond)
}

// IsQuiet reports whether no goroutine is preempted or waits for a timer, so that the program has
// come to its end.
func IsQuiet() bool { return sched.IsQuiet() }
