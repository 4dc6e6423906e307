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
	h.awaited = h.awaited[:0]
	for _, c := range live.calls {
		if c.ended() == nil {
			h.awaited = append(h.awaited, c.key)
		}
	}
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
