// A node's calls of the store.

package sim

import (
	"bytes"
	"context"
	"encoding/json"
	"strconv"

	"scrutineer/sched"
)

type openStoreCall struct {
	goroutine *sched.Goroutine
	reply     []byte // nil if the call has failed
}

var asks = &sched.Site{Where: "a call of the store", Names: []string{"call"}}

// Ask is for the packages below scrutineer/clients. It sends `call` as a JSON object, whose member
// "type" names it in a trace, and fills `reply`. The error is ErrLost or that of the context; the
// call may then have taken effect.
func Ask(ctx context.Context, verb string, call, reply any) error {
	body, err := json.Marshal(call)
	if sched.Admit(); err != nil {
		sched.Refuse("this cannot go to the store: " + err.Error())
	} else if sched.IsLoading() {
		sched.Refuse("only a node can call the store; move this call into a function")
	}
	refuseStampForStore(string(body))
	// The caller may run as it is, and then has no frame that would show what it has asked.
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(asks, &body)
	return live.askStore(ctx, verb, body, reply)
}

func refuseStampForStore(text string) {
	if sched.HasStamp(text) {
		sched.Refuse("a timestamp goes to the store, but each node has a clock of its own; let " +
			"the adapter leave it out, and give the key a ttl")
	}
}

// CallLetters has, by verb, a letter that sets the names of a client's background calls apart.
// Otherwise the order in which two open calls have begun would tell states apart.
var CallLetters = map[string]string{}

// A call takes the lowest free name, so the names repeat. Scrutineer then gives up the abandoned
// call that had this name.
func (l *life) freeCallName(verb string) string {
	for k := 1; ; k++ {
		if name := "c" + CallLetters[verb] + strconv.Itoa(k); l.storeCalls[name] == nil {
			return name
		}
	}
}

func (l *life) askStore(ctx context.Context, verb string, body []byte, reply any) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	name, g := l.freeCallName(verb), sched.Me()
	c := &openStoreCall{goroutine: g}
	l.storeCalls[name], g.Calls = c, verb+" at the store as "+name
	what := ""
	if sched.Watching {
		what = sched.DidHere("calls "+verb+" at the store", sched.ChangesNetwork)
	}
	l.sent = append(l.sent, sentMessage{dest: theStore, body: body, call: name})
	l.noteCrashPoint(what)
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(waitsForReply, &ctx)
	sched.ParkUntil(ctx.Done())
	delete(l.storeCalls, name)
	if g.Calls = ""; c.reply != nil {
		return decodeReply(c.reply, reply)
	}
	setStartMetFailure(l.starter != nil)
	if err := ctx.Err(); err != nil {
		sched.Did("abandons its " + verb)
		return err
	}
	return ErrLost
}

func decodeReply(body []byte, reply any) error {
	var refusal Unplayable
	if bytes.HasPrefix(body, []byte(`{"unplayable":`)) && json.Unmarshal(body, &refusal) == nil {
		sched.Refuse(refusal.Why)
	}
	return json.Unmarshal(body, reply)
}

// takeStoreReply ignores the reply to a call that the node has abandoned.
func (l *life) takeStoreReply(name string, body []byte) {
	if c := l.storeCalls[name]; c == nil {
		return
	} else if string(body) == "null" {
		c.goroutine.Wake("whose call fails")
	} else {
		c.reply = body
		c.goroutine.Wake("with the reply")
	}
}
