// The memory of a node whose client learns the length of its lease only as it runs.

package sim

import (
	"time"

	"scrutineer/sched"
)

// A recall is the memory that a client's side needs.
type recall struct {
	lease time.Duration
	// For how long the node has had open calls. The code judges a lease by the time from before them.
	busy time.Duration
}

// Remember is for the packages below scrutineer/clients. The node's state then tells ages apart for
// as long as this lease lasts.
func Remember(lease time.Duration) {
	if r := Kept[recall]("memory"); lease > r.lease {
		r.lease = time.Duration(inTicks(lease)) * sched.Tick
	}
}

// fitMemory comes after each step, in which so much time has passed.
func (l *life) fitMemory(passed time.Duration) {
	sched.Memory = chosenMemory
	r, _ := l.kept["memory"].(*recall)
	if r == nil {
		return
	} else if len(l.storeCalls) == 0 {
		r.busy = 0
	} else if r.busy <= r.lease {
		r.busy += passed
	}
	if r.lease+r.busy > chosenMemory {
		sched.Memory = r.lease + r.busy
	}
}

// HasForgotten says whether the node's calls have outlasted that lease. The state then lacks how
// old its stamps were when they began.
func HasForgotten() bool {
	r := Kept[recall]("memory")
	return r.lease > 0 && r.busy > r.lease
}
