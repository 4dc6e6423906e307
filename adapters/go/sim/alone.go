// A program that runs alone has no search that would send it events. Tests that compare it with the
// real thing send them by these functions. An adapter needs none of this.

package sim

import "scrutineer/sched"

func requireAlone() {
	if sched.AdapterFile != "" {
		sched.Refuse("only the search sends events to a node; set max_signals, max_write_failures or " +
			"max_dial_failures")
	}
}

// SendSignal takes a name such as "SIGTERM".
func SendSignal(name string) {
	requireAlone()
	sched.Raise(name)
}

// SendFailure lets the "write" or the "dial" with this number fail, counted from now and from 1.
func SendFailure(kind string, at int) {
	requireAlone()
	sched.BeginStep(false, sched.Way{Fault: sched.Fault(kind), FaultAt: at})
}

// IsQuiet says that no goroutine is preempted or waits for a timer. A test that compares a search
// with plain Go learns from it that its program has come to an end.
func IsQuiet() bool {
	for _, t := range sched.Timers() {
		if t.IsAwaited() {
			return false
		}
	}
	return len(sched.Live.Held) == 0
}
