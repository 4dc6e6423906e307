// This file has a node's side of the store.

package datastore

import (
	"bytes"
	"context"
	"encoding/json"
	"strconv"
	"time"

	"scrutineer/clock"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/settings"
	"scrutineer/state"
	"scrutineer/trail"
)

// An incarnation holds what a node knows of the store from one start to its crash.
type incarnation struct {
	calls      map[string]*openCall // The keys are the names of the calls.
	picks      []*pick
	grants     Grants
	kept       map[string]any // Kept stores its values here.
	hasStarted bool           // The adapter's start has returned.
}

var live incarnation

type openCall struct {
	goroutine *sched.Goroutine
	reply     []byte // The reply stays nil if the call fails.
	age       int    // The reply has been under way for this many ticks.
	hasEnded  bool
	wasServed bool // The store has served the call, which has failed all the same.
}

// Restart begins a new incarnation.
func Restart() { live = incarnation{} }

// AddRoots puts the node's side of the store into the state.
func AddRoots() {
	if options.HasFencing() {
		state.AddRoot(GrantsKey, &live.grants)
	}
	if IsInUse() && !active.isBuiltIn {
		live.kept = map[string]any{}
		state.AddRoot("(client)", &live.kept)
	}
}

// Kept returns a variable that a client keeps under this name until the node crashes. The state
// shows the variable with the name of its type.
func Kept[T any](name string) *T {
	if live.kept == nil {
		live.kept = map[string]any{}
	}
	if live.kept[name] == nil {
		live.kept[name] = new(T)
	}
	return live.kept[name].(*T)
}

// EndStart is called when the adapter's start has returned.
func EndStart() {
	live.hasStarted = true
	setStartMetFailure(false)
}

func setStartMetFailure(has bool) {
	const root = "(a call of the start has failed)"
	state.DropRoot(root)
	if node.Current.HasStartMetFailure = has; has {
		state.AddRoot(root, &node.Current.HasStartMetFailure)
	}
}

// HasOpenCalls reports whether a goroutine waits for the store.
func HasOpenCalls() bool { return len(live.calls) > 0 }

var asks = &program.Site{Where: "a call of the store", Names: []string{"call"}}

// Ask sends `call` to the store as a JSON object, and fills `reply`. The member "type" names the
// call in a trace. After network.ErrLost or the context's error, the call may have taken effect.
func Ask(ctx context.Context, verb string, call, reply any) error {
	body, _, err := AskOn(ctx, "", verb, call, false)
	if err != nil {
		return err
	}
	return json.Unmarshal(body, reply)
}

// AskOn is like Ask for a call with this name, which is that of its connection, if it has one. With
// `cancels`, the end of the context only asks the store to cancel the call.
func AskOn(ctx context.Context, name, verb string, call any, cancels bool,
) (reply []byte, age time.Duration, err error) {
	body, err := json.Marshal(call)
	if sched.Admit(); err != nil {
		sched.Refuse("this cannot go to the store: " + err.Error())
	} else if sched.IsLoading() {
		sched.Refuse("only a node can call the store; move this call into a function")
	}
	settings.RequireTestedVersions()
	refuseTimestamp(string(body))
	// A caller that is not rewritten has no frame, so this one shows the call in the state.
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(asks, &body)
	if name == "" {
		name = freeCallName(verb)
	}
	c, err := exchange(ctx, name, verb, body, cancels)
	if err != nil {
		return nil, 0, err
	}
	return c.reply, time.Duration(c.age) * Tick(), nil
}

// Close tells the store that the named connection has ended. A call on it fails.
func Close(name string) {
	network.SendToStore(name, []byte(`{"type":"Close"}`), "closes a connection")
	Deliver(name, []byte("null"), 0)
}

// Cancel asks the store to end the call on the named connection if it waits for a lock.
func Cancel(name string) { network.SendToStore(name, []byte(`{"type":"Cancel"}`), "cancels a call") }

// HasTimestamp reports whether a reply of the store may have a timestamp.
func HasTimestamp(body []byte) bool { return active.TakesSQL && bytes.Contains(body, []byte(`"now":`)) }

func refuseTimestamp(text string) {
	advice := "let the adapter leave it out, and give the key a ttl"
	if active.TakesSQL {
		advice = "pass it as a time.Time argument, and not as a number or inside a text"
	}
	CheckTimestamps(text, "the store", advice)
}

// CheckTimestamps refuses a call with a timestamp, unless the nodes share their time.
func CheckTimestamps(text, store, advice string) {
	if !node.Current.SharesClock && clock.HasTimestamp(text) {
		sched.RefuseIf(node.WithOwnClock("a timestamp goes to " + store +
			", but each node has a clock of its own; " + advice))
	}
}

// freeCallName returns the lowest free name, so that names repeat. Scrutineer then forgets an
// abandoned call that had the same name.
func freeCallName(verb string) string {
	for k := 1; ; k++ {
		if name := "c" + active.CallLetters[verb] + strconv.Itoa(k); live.calls[name] == nil {
			return name
		}
	}
}

func exchange(ctx context.Context, name, verb string, body []byte, cancels bool,
) (*openCall, error) {
	if err := ctx.Err(); err != nil && !cancels {
		return nil, err
	} else if live.calls == nil {
		live.calls = map[string]*openCall{}
	}
	g := sched.Me()
	c := &openCall{goroutine: g}
	live.calls[name] = c
	g.Calls = &sched.Call{Method: verb, Peer: "the store", Key: verb + " at the store as " + name}
	what := ""
	if trail.Watching {
		what = trail.DidHere("calls "+verb+" at the store", trail.ChangesNetwork)
	}
	network.SendToStore(name, body, what)
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(network.WaitsForReply, &ctx)
	if ctx.Err() == nil {
		sched.ParkUntil(ctx.Done())
	}
	if cancels && !c.hasEnded {
		Cancel(name)
		sched.Park(nil)
	}
	if live.calls[name] == c {
		delete(live.calls, name)
	}
	if g.Calls = nil; c.reply != nil {
		return c, nil
	}
	setStartMetFailure(!live.hasStarted)
	if err := ctx.Err(); err != nil && !cancels {
		trail.Did("abandons its " + verb)
		return nil, err
	}
	lastWasServed = c.wasServed
	return nil, network.ErrLost
}

// The state needs no copy of this, since the client reads it before any other goroutine runs.
var lastWasServed bool

// MayBeRejected reports whether the call that has just returned network.ErrLost may count as a
// rejection by the server, which takes no effect.
func MayBeRejected() bool { return hasServerErrors && !lastWasServed }

// NoteServed comes before Deliver, and says whether the store has served a call that fails.
func NoteServed(name string, wasServed bool) {
	if c := live.calls[name]; c != nil {
		c.wasServed = wasServed
	}
}

// Deliver hands the store's reply to the named call, unless the node has abandoned that call. The
// body null means that the call fails.
func Deliver(name string, body []byte, age int) {
	if c := live.calls[name]; c == nil {
		return
	} else if c.hasEnded, c.age = true, age; string(body) == "null" {
		c.goroutine.Wake("whose call fails")
	} else {
		c.reply = body
		c.goroutine.Wake("with the reply")
	}
}
