// Who leads, where a client library tells that by a callback.

package sim

import (
	"context"

	"scrutineer/sched"
)

type leading struct {
	running int
	left    context.Context // of the last callback that has returned
}

// Lead runs the callback that a client library calls in its leader.
func Lead(ctx context.Context, work func(context.Context)) {
	l := Kept[leading]("leading")
	l.running++
	sched.Enters(work, "OnStartedLeading begins")
	work(ctx)
	if l.running--; ctx.Err() == nil {
		l.left = ctx
	}
}

// Leads is the "role" of a view beside UseKubernetes: OnStartedLeading runs, or it has returned and
// its context has not ended.
func Leads() bool {
	if played.Name != "Kubernetes" {
		sched.Refuse("sim.Leads knows only client-go's callback; give the view your own flag")
	}
	l, _ := live.kept["leading"].(*leading)
	return l != nil && (l.running > 0 || l.left != nil && l.left.Err() == nil)
}
