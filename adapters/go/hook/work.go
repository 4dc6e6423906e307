// A function that sim.Node names in Work begins with a call of EnterWork, and defers LeaveWork.

package hook

import (
	"scrutineer/program"
	"scrutineer/sched"
)

// OnWork is called when a goroutine enters the leader's work from outside it. It may wait.
var OnWork = func(name string) {}

// HasEnteredWork is set at each entry, also from inside the work. Its reader clears it.
var HasEnteredWork bool

// EnterWork notes that the running goroutine is inside the function with this name.
func EnterWork(name string) {
	g := sched.Me()
	HasEnteredWork = true
	if g.Works++; g.Works == 1 && !sched.IsOutside() && !sched.IsLoading() {
		OnWork(name)
	}
}

// LeaveWork notes that the function has ended.
func LeaveWork() { sched.Me().Works-- }

// OnFlag is called after a goroutine may have set the flag of a leader.
var OnFlag = func() {}

// WroteFlag is called after the user's code has written a truth value that others may read.
func WroteFlag() {
	if program.Build.HasWholeClients && !sched.IsOutside() && !sched.IsLoading() {
		OnFlag()
	}
}
