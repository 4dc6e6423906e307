// Package sim is what the adapter of ordinary Go imports. docs/ordinary-go.md shows how to use it.
//
// Scrutineer rewrites the adapter's package to run on package sched. This package makes that a
// node program: it turns calls into messages, and the passing of time into an input.
package sim

import (
	"context"
	"fmt"
	"reflect"
	"runtime"
	"strings"

	"scrutineer/sched"
)

// Object is a JSON object.
type Object = map[string]any

// Host says which node to make. Nodes count from 0, so node 0 is n1 in a trace.
type Host struct {
	Me    int
	N     int   // the size of the cluster
	Peers []int // all nodes but this one
}

// Node is what an adapter returns. It needs only View.
type Node struct {
	// View returns "role" and "term", and perhaps "voted_for", "log", "commit" and others. It may
	// take the node's locks, but must not wait otherwise, nor change anything.
	View func() Object
	// Disk returns what would survive a crash now, beside the files. Host.Load reads it back.
	Disk func() any
	// Write is a client's request to a leader. It runs in a goroutine of its own, and may wait.
	Write func(value string)
}

// Main answers Scrutineer's requests. `start` makes one node, and runs again after each crash.
// `leaveOut` names fields ("count", "Stats.count"), variables and files ("*.txt") that decide
// nothing.
func Main(name string, start func(Host) Node, leaveOut ...string) {
	for _, one := range leaveOut {
		sched.LeftOut[one] = true
	}
	_, sched.AdapterFile, _, _ = runtime.Caller(1)
	serve(&program{name: name, start: start, leaveOut: leaveOut})
}

// Role is the "role" of a view that knows only whether the node leads.
func Role(leads bool) string {
	if leads {
		return "leader"
	}
	return "peer"
}

// Load fills the variable with what Disk returned before the crash. At a first start it changes
// nothing, and returns false.
func (Host) Load(into any) bool {
	if live.disk == nil {
		return false
	}
	decoder{isDisk: true}.into(into, live.disk)
	return true
}

// CrashPoint lets a crash come here, inside a step. Call it after each write to the disk.
func CrashPoint() {
	what := ""
	if sched.Watching {
		what = "comes to " + sched.Callers()
	}
	live.noteCrashPoint(what)
}

// Field reads a field that is private to another package, for a view. The path has dots.
func Field(of any, path string) any {
	v := reflect.ValueOf(of)
	for _, name := range strings.Split(path, ".") {
		for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
			v = v.Elem()
		}
		if v.Kind() != reflect.Struct || !v.FieldByName(name).IsValid() {
			sched.Refuse(fmt.Sprintf("sim.Field finds no field %s on the way %s in a %T", name, path, of))
		}
		v = sched.Exposed(sched.Addressable(v).FieldByName(name))
	}
	return v.Interface()
}

// Register lets other nodes call the service's methods as "Type.Method". Such a method takes the
// arguments and a pointer to the reply, and may return an error. rpc.Register does the same. A
// method that only Send reaches may lack the reply.
func Register(service any) { RegisterName("", service) }

// RegisterName does so under another name than the type's.
func RegisterName(name string, service any) {
	if err := register(name, service, true); err != nil {
		sched.Refuse(err.Error())
	}
}

// Call waits until the peer's reply arrives, or the call fails with ErrLost. It may wait for ever.
// The error of a handler comes back with its text.
func Call(peer int, method string, args, reply any) error {
	return live.call(peer, method, args, reply, decoder{})
}

// CallContext is a Call that also ends with its context, as a call by HTTP or gRPC does.
func CallContext(ctx context.Context, peer int, method string, args, reply any) error {
	return live.callUntil(ctx, peer, method, args, reply, decoder{})
}

// Send is a call without a reply. It returns at once, and the message may be lost, late or repeated.
// The handler has the usual form or takes only the arguments; its results go nowhere.
func Send(peer int, method string, args any) {
	if sched.IsOutside() {
		sched.Refuse("View and Disk must not send")
	}
	body, what := withoutStamps(live.callBody(peer, method, args, oneWay)), ""
	if sched.Watching {
		what = sched.DidHere("sends "+parseBody(body).method+" to "+nameOf(peer), sched.ChangesNetwork)
	}
	live.send(peer, body, what)
}

// SendWhole lets messages carry the private fields of this struct too, as a channel would. Call it
// before Main.
func SendWhole[Message any]() {
	t := reflect.TypeOf((*Message)(nil)).Elem()
	if !sched.IsLoading() || t.Kind() != reflect.Struct {
		sched.Refuse("call sim.SendWhole before sim.Main, and with the type of a struct")
	}
	wholeTypes[t] = true
	delete(fieldLists, t)
}

// Copy returns a deep copy with the private fields, as a disk would keep it.
func Copy[T any](value T) (copied T) {
	decoder{isDisk: true}.into(&copied, parse(encode(nil, reflect.ValueOf(&value), true)))
	return copied
}

// Replace lets `replacement` run in the place of a function, or of a method such as (*Peer).Send.
// It is the way round a transport or a store that the adapter cannot pass in. Call it in `start`;
// or before Main, if an init function calls the original.
func Replace[F any](original, replacement F) {
	sched.Refuse("sim.Replace must be called directly, with the name of a function or a method")
}

// FillIn marks what `scrutineer init go` could not guess. A run that reaches one is refused.
func FillIn[T any](what string) (value T) {
	sched.Refuse("the adapter is a draft; replace this sim.FillIn with " + what)
	return value
}

// Snapshot returns a deep copy of a call's arguments.
func Snapshot(args any) any {
	copied := reflect.New(reflect.TypeOf(args))
	decoder{}.value(copied.Elem(), parse(encode(nil, reflect.ValueOf(args), false)))
	return copied.Elem().Interface()
}
