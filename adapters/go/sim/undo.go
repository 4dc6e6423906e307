// Steps that a node takes back.
//
// Most replies only end their goroutine, such as a vote that comes too late. Each one would double
// the states. But a node whose call is still open can do all that the other node can, since that
// call need never return. So the node answers as if the reply had been lost. The same goes for a
// call that fails or expires, and for a handler that waits for its first lock.
//
// This keeps every violation of safety, but one may now need the choice by which another call fails
// alone. It does not keep what is still possible, so a question about progress switches it off.

package sim

import (
	"bytes"
	"fmt"

	"scrutineer/sched"
)

// step applies the request, and returns whether the node keeps it. If not, the live node is ahead
// of the history.
func (p *program) step(r *request) (isKept bool) {
	var woken []*sched.Goroutine
	mayStayOpen := true
	ending := live.endedBy(r.Name)
	if r.message != nil && r.message.isReply {
		ending = []*openCall{live.openCall(r.key)}
	} else if r.Choice > 0 && r.Choice <= len(ending) && len(ending) > 1 {
		ending = ending[r.Choice-1 : r.Choice]
	}
	for _, c := range ending {
		woken, mayStayOpen = append(woken, c.goroutine), mayStayOpen && !c.isForcedToEnd()
	}
	// A replay leads through the same few replies again and again, and two dumps each would take
	// most of its time. It asks for no answer, so remembering its way hides nothing.
	way := r.after(p.way)
	var rest []byte
	if woken != nil && mayStayOpen && p.settings.Undo && !(r.Replay && p.keptWays[way]) {
		if r.Stay && r.timesKept >= 2 {
			return p.stepThatSeemsKept(r, len(woken))
		}
		rest = p.restWithout(r, woken)
	}
	handler := p.apply(r, r.Replay, p.explains && !r.Replay)
	if sched.Live.IsOver() {
		return true
	}
	if rest != nil {
		if len(live.sent) == 0 && bytes.Equal(p.dump(), rest) {
			return false
		}
		p.keptWays[way] = true
	}
	return handler == nil || handler.HasEnded() || p.keepsHandler(r, handler)
}

func (p *program) keepsHandler(r *request, handler *sched.Goroutine) bool {
	if p.settings.Undo && handler.WaitsForFirstLock() && len(live.sent) == 0 {
		rest, step, points := sched.State(handler), sched.Live.Step, live.crashPoints
		p.replay(p.history)
		if sched.State() == rest {
			sched.Live.Step, live.crashPoints = step, points
			return false
		}
		handler = p.apply(r, r.Replay, p.explains && !r.Replay)
	}
	// Copies of a call would pile up without end. max_preemptions bounds the delayed ones.
	if handler.IsHeld() {
		return true
	}
	waiting := 0
	for _, g := range sched.Goroutines() {
		if g.Serves != "" && !g.IsHeld() {
			waiting++
		}
	}
	if waiting > p.settings.MaxHandlers {
		sched.Abandon(fmt.Sprintf("a call that would wait at %s is lost, since max_handlers is %d",
			handler.Where(), p.settings.MaxHandlers))
	}
	return waiting <= p.settings.MaxHandlers
}

func (p *program) replay(history []*request) {
	defer sched.UnmarkBlocks(sched.MarkedBlocks()) // these blocks have run for earlier requests
	for _, r := range history {
		p.apply(r, true, false)
	}
}
