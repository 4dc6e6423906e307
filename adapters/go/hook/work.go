// A function that sim.Node names in Work begins with a call of EnterWork, and defers LeaveWork.

package hook

import "scrutineer/sched"

// OnWork is called when a goroutine enters the leader's work from outside it. It may wait.
var OnWork = func(name string) {}

// EnterWork notes that the running goroutine is inside the function with this name.
func EnterWork(name string) {
	g := sched.Me()
	if g.Works++; g.Works == 1 && !sched.IsOutside() && !sched.IsLoading() {
		OnWork(name)
	}
}

// LeaveWork notes that the function has ended.
func LeaveWork() { sched.Me().Works-- }
