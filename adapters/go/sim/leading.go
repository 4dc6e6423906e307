// Who leads, where a client library tells that by a callback.

package sim

import (
	"context"

	"scrutineer/sched"
)

// Lead runs the callback for which a client library has started a goroutine in its leader. That
// goroutine lasts at least as long as the context, since a callback may only set a flag.
func Lead(ctx context.Context, work func(context.Context)) {
	sched.Me().Leads = true
	sched.Enters(work, "OnStartedLeading begins")
	if work(ctx); ctx.Err() == nil {
		sched.ParkUntil(ctx.Done())
	}
}

// Leads is the "role" of a view beside UseKubernetes. A node leads from OnStartedLeading
// until the callback, its context and all goroutines that it has started have ended.
func Leads() bool {
	if played.Name != "Kubernetes" {
		sched.Refuse("sim.Leads knows only client-go's callback; give the view your own flag")
	}
	for _, g := range sched.Goroutines() {
		if g.Leads {
			return true
		}
	}
	return false
}
