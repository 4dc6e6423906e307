// The server undoes steps that would only add states.
//
// Most replies just end their goroutine, as a vote does that comes too late. Each one would double
// the states. But a node whose call is still open can do all that the node after the reply can,
// because that call need never return. So the server answers as if the reply had been lost. It does
// the same for a call that fails or expires, and for a handler that waits for its first lock.
//
// A deadline or a cancelled context would force the open call to end. So with the clock `jump` only
// a separate step ends it, and with the clock `exact` a call with such a context is never undone.
//
// This keeps every violation of safety, though one may now need the preemption by which a single
// call fails. It does not preserve liveness, so a question about progress switches it off.

package server

import (
	"bytes"
	"fmt"

	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/sched"
	"scrutineer/state"
	"scrutineer/step"
)

// takeStep applies the request. If the step is not kept, the live node is ahead of the history.
func (s *server) takeStep(r *request) effects {
	// To decide on an undo, we dump the state before and after the step, which is slow. So a replay
	// skips both dumps if keptHistories says that this step was kept before. Other requests never
	// use that cache, because Scrutineer checks their answers for nondeterminism.
	next := r.after(s.history.hash)
	var rest []byte
	if s.options.Undo && !(r.Replay && s.keptHistories[next]) {
		if woken := wokenBy(r); woken != nil && r.Stay && r.timesKept >= 2 {
			return s.takeLikelyKeptStep(r, len(woken))
		} else if woken != nil {
			rest = s.stateWithout(r, woken)
		}
	}
	handler := s.apply(r, s.detailOf(r))
	if node.IsOver() {
		return kept()
	}
	if rest != nil {
		if !network.HasOutput() && bytes.Equal(s.dump().Text, rest) {
			return undone()
		}
		s.keptHistories[next] = true
	}
	if handler == nil || handler.HasEnded() {
		return kept()
	}
	return s.afterWaitingHandler(r, handler)
}

// wokenBy returns the goroutines whose calls the request ends. It returns nil if one of these calls
// could not have stayed open.
func wokenBy(r *request) (woken []state.Task) {
	ending := network.Ending(r.Name).Calls()
	if r.message.IsReply() {
		ending = []*network.OpenCall{network.AwaitedCall(r.key)}
	} else if r.Choice > 0 && r.Choice <= len(ending) && len(ending) > 1 {
		ending = ending[r.Choice-1 : r.Choice]
	}
	for _, c := range ending {
		if !c.MayStayOpen() {
			return nil
		}
		woken = append(woken, c.Goroutine().Task())
	}
	return woken
}

// afterWaitingHandler decides whether the node keeps a call whose handler has not returned.
func (s *server) afterWaitingHandler(r *request, handler *sched.Goroutine) effects {
	if s.options.Undo && handler.WaitsForFirstLock() && !network.HasOutput() {
		rest, done := state.Text(handler.Task()), undone()
		if s.restore(); state.Text() == rest {
			return done
		}
		handler = s.apply(r, s.detailOf(r))
	}
	// The network may repeat a call, so waiting handlers would pile up for ever. Preempted handlers
	// do not count, because max_preemptions bounds them.
	waiting := 0
	for _, g := range sched.Goroutines() {
		if g.Serves != nil && !g.IsPreempted() {
			waiting++
		}
	}
	if handler.IsPreempted() || waiting <= s.options.MaxHandlers {
		return kept()
	}
	step.Abandon(fmt.Sprintf("a call that would wait at %s is lost, since max_handlers is %d",
		handler.Where(), s.options.MaxHandlers))
	return undone()
}
