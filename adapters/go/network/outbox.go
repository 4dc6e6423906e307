package network

import (
	"fmt"
	"regexp"
	"strings"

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

	id, thread, replyTo int `state:"-"` // Numbered calls and their replies have these members.
}

func (o Outgoing) parsed() *Message { return Incoming(o.body, o.id, o.replyTo) }

// BeginStep empties the outbox.
func BeginStep() {
	live.outbox, live.replies, live.givenUp, live.events = nil, nil, nil, live.events[:0]
	live.touched = live.touched[:0]
}

// GivenUp returns the ids of the calls that the current step has stopped waiting for.
func GivenUp() []int { return live.givenUp }

// Sent returns the messages of the current step.
func Sent() []Outgoing { return live.outbox }

// send delivers a message to the node itself at once. `what` describes the send for a trace.
func send(message Outgoing, what string) {
	if sched.Touch(); message.dest == node.Index {
		Deliver(node.Index, message.parsed())
		return
	}
	if live.outbox = append(live.outbox, message); live.onSend != nil {
		live.onSend(message)
	}
	step.CrashPoint(what)
}

// WatchSends passes each message for a peer to the function, until the next restart.
func WatchSends(onSend func(Outgoing)) { live.onSend = onSend }

var termInBody = regexp.MustCompile(`(?i)(?:term|epoch)\\?":(\d+)`)

// IsUnawareOf reports whether the running goroutine's message has nothing to do with this term: it
// names only other terms, or it names none and answers a peer.
func (o Outgoing) IsUnawareOf(term string) bool {
	isUnaware := sched.Me().Serves != nil && sched.Me().Serves.Peer == node.Name(o.dest)
	for _, match := range termInBody.FindAllStringSubmatch(o.withoutCall(), -1) {
		if isUnaware = match[1] != term; !isUnaware {
			break
		}
	}
	return isUnaware
}

// MayGrant reports whether the message says yes to something, as a vote does that names no term.
func (o Outgoing) MayGrant() bool { return strings.Contains(o.withoutCall(), "true") }

func (o Outgoing) withoutCall() string {
	own, _, _ := strings.Cut(string(o.body), `"in_reply_to":`)
	return own
}

// SendToStore sends the call with this name.
func SendToStore(call string, body []byte, what string) {
	live.outbox = append(live.outbox, Outgoing{dest: storeIndex, body: body, call: call})
	step.CrashPoint(what)
}

const postponedRoot, postponedRepliesRoot = "(unsent)", "(unsent replies)"

// Postpone moves the step's output into the state, because the answer to a tick cannot carry any.
func Postpone() {
	if live.postponed, live.outbox = live.outbox, nil; live.postponed != nil {
		state.AddRoot(postponedRoot, &live.postponed)
	}
	if live.postponedReplies, live.replies = live.replies, nil; live.postponedReplies != nil {
		state.AddRoot(postponedRepliesRoot, &live.postponedReplies)
	}
}

// HasPostponed reports whether SendPostponed would send anything.
func HasPostponed() bool { return live.postponed != nil || live.postponedReplies != nil }

// SendPostponed is called at the beginning of the next step that runs code.
func SendPostponed() {
	if live.postponed != nil {
		live.outbox, live.postponed = live.postponed, nil
		state.DropRoot(postponedRoot)
	}
	if live.postponedReplies != nil {
		live.replies, live.postponedReplies = live.postponedReplies, nil
		state.DropRoot(postponedRepliesRoot)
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
			text = fmt.Appendf(text, `{"dest":"%s","call":"%s"`, StoreName, one.call)
		} else {
			text = jsonbuf.String(append(text, `{"dest":`...), node.Name(one.dest))
		}
		text = jsonbuf.Positive(text, "id", one.id)
		text = jsonbuf.Positive(text, "thread", one.thread)
		text = jsonbuf.Positive(text, "reply_to", one.replyTo)
		text = append(append(append(text, `,"body":`...), one.body...), "},"...)
	}
	return jsonbuf.Close(text, ']')
}
