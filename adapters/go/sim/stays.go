// Requests after which the node stays in its state.
//
// A search asks many things of one state, and most of them change nothing. Scrutineer cannot know
// which ones before it has their answers, but we can. So it sends them all at once, and we replay
// the history only if a step has changed the node, and another one follows.

package sim

import (
	"bytes"

	"scrutineer/sched"
)

// The home is where the last request without `stay` has left the node.
type home struct {
	description
	isKnown      bool
	length       int // of the history
	way          uint64
	exactHistory []*request
	awaited      []string // the keys of the calls that would take a reply
	rests        []rest   // the ones beyond its length keep their buffers
}

func (d *description) set(other description) {
	other.state = append(d.state[:0], other.state...) // the next dump overwrites that buffer
	*d = other
}

func (p *program) noteHome() {
	p.goBack()
	if p.report == nil && !sched.Live.IsOver() {
		p.describe()
	}
	h := &p.home
	h.isKnown, h.length, h.way, h.exactHistory = true, len(p.history), p.way, p.exactHistory
	h.set(p.description)
	h.awaited, h.rests = h.awaited[:0], h.rests[:0]
	for _, c := range live.calls {
		if c.ended() == nil {
			h.awaited = append(h.awaited, c.key)
		}
	}
}

// A rest is the state of the home without the goroutine of one call.
type rest struct {
	call string
	text []byte
}

// restWithout returns the state without the goroutines that the request wakes, until the next step.
// All replies to one call wake the same one.
func (p *program) restWithout(r *request, woken []*sched.Goroutine) []byte {
	h := &p.home
	if !r.Stay || r.key == "" {
		p.rest = append(p.rest[:0], sched.StateBytes(woken...)...)
		return p.rest
	}
	for _, one := range h.rests {
		if one.call == r.key {
			return one.text
		}
	}
	if len(h.rests) == cap(h.rests) {
		h.rests = append(h.rests, rest{})[:len(h.rests)]
	}
	h.rests = h.rests[:len(h.rests)+1]
	last := &h.rests[len(h.rests)-1]
	last.call, last.text = r.key, append(last.text[:0], sched.StateBytes(woken...)...)
	return last.text
}

func (r *request) noteOutcome(isKept bool) {
	if r.wasTakenBack = !isKept; !isKept {
		r.timesKept = -1
	} else if r.timesKept >= 0 {
		r.timesKept++
	}
}

// stepThatSeemsKept saves the dump of the rest. Any rest has the roots of the home, and fewer
// goroutines. If that does not tell the new state from it, the step is taken again.
func (p *program) stepThatSeemsKept(r *request, woken int) (isKept bool) {
	p.apply(r, r.Replay, p.explains && !r.Replay)
	isKept = sched.Live.IsOver() || len(live.sent) > 0
	if !isKept {
		text, now, before := p.dump(), sched.LastDump, p.home.outline
		isKept = now.Parts > before.Parts-woken || now.Roots > 0 && before.Roots > 0 &&
			!bytes.Equal(text[:now.Roots], p.home.state[:before.Roots])
	}
	if isKept {
		p.keptWays[r.after(p.way)] = true
		return true
	}
	r.timesKept, p.lastDump = -1, nil
	p.replay(p.history)
	return p.step(r)
}

func (h *home) ignores(r *request) bool {
	for _, key := range h.awaited {
		if key == r.key {
			return false
		}
	}
	return r.message != nil && r.message.isReply
}

func (p *program) answerAndStay(r *request) []byte {
	h := &p.home
	if !h.isKnown {
		p.noteHome()
	}
	if h.ignores(r) && p.report != nil && !sched.Live.IsOver() { // so it needs no replay
		forgetBlocks()
		return p.fullAnswer(r, effects{})
	}
	answer := p.answerStep(r)
	if sched.Live.IsOver() || p.report == nil || !bytes.Equal(p.state, h.state) ||
		!bytes.Equal(p.disk, h.disk) {
		p.history, p.way, p.exactHistory, p.isAhead = p.history[:h.length], h.way, h.exactHistory, true
		p.set(h.description)
	}
	return answer
}
