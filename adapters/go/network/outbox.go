package network

import (
	"fmt"

	"scrutineer/jsonbuf"
	"scrutineer/node"
	"scrutineer/sched"
	"scrutineer/state"
	"scrutineer/step"
)

// StoreName is the name of the store on the wire.
const StoreName = "store"

const storeIndex = -1

// An Outgoing is a message that the node has sent. States contain the names of the fields.
type Outgoing struct {
	dest int
	body []byte
	call string // Only a call to the store has a name.
}

// BeginStep empties the outbox.
func BeginStep() { live.outbox = nil }

// Sent returns the messages of the current step.
func Sent() []Outgoing { return live.outbox }

// send delivers a message to the node itself at once. `what` describes the send for a trace.
func send(dest int, body []byte, what string) {
	if sched.Touch(); dest == node.Index {
		Deliver(dest, Parse(body))
		return
	}
	live.outbox = append(live.outbox, Outgoing{dest: dest, body: body})
	step.CrashPoint(what)
}

// SendToStore sends the call with this name.
func SendToStore(call string, body []byte, what string) {
	live.outbox = append(live.outbox, Outgoing{storeIndex, body, call})
	step.CrashPoint(what)
}

const postponedRoot = "(unsent)"

// Postpone moves the step's messages into the state, because the answer to a tick cannot carry any.
func Postpone() {
	if live.postponed, live.outbox = live.outbox, nil; live.postponed != nil {
		state.AddRoot(postponedRoot, &live.postponed)
	}
}

// HasPostponed reports whether SendPostponed would send anything.
func HasPostponed() bool { return live.postponed != nil }

// SendPostponed is called at the beginning of the next step that runs code.
func SendPostponed() {
	if live.postponed != nil {
		live.outbox, live.postponed = live.postponed, nil
		state.DropRoot(postponedRoot)
	}
}

// HasSentBeyond reports whether the step has sent more than repetitions of these calls.
func HasSentBeyond(open []*OpenCall) bool {
	for _, one := range live.outbox {
		if findCall(open, Parse(one.body).Key(one.dest)) == nil {
			return true
		}
	}
	return false
}

// AppendSent adds the member `send` to an answer, unless the list is empty.
func AppendSent(text []byte, sent []Outgoing) []byte {
	if len(sent) == 0 {
		return text
	}
	text = append(text, `,"send":[`...)
	for _, one := range sent {
		if one.dest == storeIndex {
			text = fmt.Appendf(text, `{"dest":"%s","call":"%s",`, StoreName, one.call)
		} else {
			text = fmt.Appendf(text, `{"dest":"%s",`, node.Name(one.dest))
		}
		text = fmt.Appendf(text, `"body":%s},`, one.body)
	}
	return jsonbuf.Close(text, ']')
}
