// Some client libraries announce leadership only by running a callback.

package datastore

import (
	"context"

	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/trail"
)

// Lead runs that callback, in the goroutine that the library has started for it. The goroutine
// lasts at least as long as the context, because the callback may just set a flag and return.
func Lead(ctx context.Context, work func(context.Context)) {
	if sched.Me().Leads = true; trail.Watching {
		noteBeginning(work, "OnStartedLeading begins")
	}
	if work(ctx); ctx.Err() == nil {
		sched.ParkUntil(ctx.Done())
	}
}

// NoteDismissal shows in a trace when the library has asked the callback of Lead to return.
func NoteDismissal() {
	for _, g := range sched.Goroutines() {
		if g.Leads && trail.Watching {
			trail.Say("client-go cancels the context that OnStartedLeading has got")
			return
		}
	}
}

// noteBeginning attributes the change of the view to the first line of the callback.
func noteBeginning(callback any, fact string) {
	line, isRewritten := program.FirstLineOf(callback)
	event := trail.SourceEvent{Text: fact, Line: line, Quiet: true}
	sched.Outside(func() { _, event.Changes = trail.ViewChanges() })
	if trail.Did(fact); isRewritten {
		trail.AddEvent(event)
	}
}

// Leads reports whether a goroutine of Lead, or one of its descendants, is still running, or
// whether any goroutine is inside the leader's work.
func Leads() bool {
	if !active.CallsLead {
		sched.Refuse("sim.Leads knows only client-go's callback; give the view your own flag")
	}
	for _, g := range sched.Goroutines() {
		if g.Leads || g.Works > 0 {
			return true
		}
	}
	return false
}
