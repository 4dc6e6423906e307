// Package sim has the functions for an adapter, the file that connects your election to Scrutineer.
// docs/adapters.md shows how to use them.
//
// Scrutineer rewrites the adapter's package to run on a simulated scheduler, clock and network.
// Main then turns calls into messages, and the passing of time into events that a search can order.
package sim

import (
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"runtime"
	"strings"

	"scrutineer/codec"
	"scrutineer/console"
	"scrutineer/jsonbuf"
	"scrutineer/node"
	"scrutineer/nodeview"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/server"
	"scrutineer/settings"
	"scrutineer/state"
	"scrutineer/step"
	"scrutineer/trail"
)

// Object is a JSON object.
type Object = map[string]any

// Host says which node to make. Nodes count from 0, so node 0 is n1 in a trace.
type Host struct {
	Me    int
	N     int   // The cluster has N nodes.
	Peers []int // Peers lists all nodes but this one.
}

// Node is what an adapter returns. It needs View or Work.
type Node struct {
	// View returns "role" and "term", and perhaps "voted_for", "log", "commit" and others. It may
	// take the node's locks, but must not wait otherwise, nor change anything.
	View func() Object
	// Disk returns what would survive a crash now, apart from files. Host.Load reads it back.
	Disk func() any
	// Write is a client's request to a leader. It runs in a goroutine of its own, and may wait.
	Write func(value string)
	// Put writes the register of docs/adapters.md, and returns nil to acknowledge that. Any node may
	// get the call. It runs in a goroutine of its own, and may wait. Put and Get come as a pair.
	Put func(value string) error
	// Get reads the register in the same way. The empty register reads as "".
	Get func() (string, error)
	// Work names the functions that only a leader may run, as in []any{work, (*Service).send}.
	// docs/adapters.md says how they are judged.
	Work []any
	// Operations has the functions that an operator may call at any time, such as "stop" and
	// "resign". Each is a func() error; "add" and "remove" are a func(node int) error. The error is
	// optional. docs/adapters.md says how they are judged.
	Operations map[string]any
}

// Main answers Scrutineer's requests. `start` makes one node, and runs again after each crash.
// `leaveOut` names fields ("count", "Stats.count"), variables and files ("*.txt") that decide
// nothing, and so need not be part of the state.
func Main(name string, start func(Host) Node, leaveOut ...string) {
	_, program.AdapterFile, _, _ = runtime.Caller(1)
	adapter := server.Adapter{Name: name, LeaveOut: leaveOut,
		Start: func() server.Node { return server.Node(start(currentHost())) }}
	server.Serve(adapter, os.Stdin, console.Output())
}

// BeforeInit is for code that reads its arguments, variables or files in an init function, or for a
// global. Call it before Main. `prepare` then runs at each start, before any of these.
func BeforeInit(prepare func(Host)) { program.BeforeInit = func() { prepare(currentHost()) } }

func currentHost() Host {
	host := Host{Me: node.Index, N: node.Count}
	for other := 0; other < host.N; other++ {
		if other != host.Me {
			host.Peers = append(host.Peers, other)
		}
	}
	return host
}

// Role returns the "role" for a view that only knows whether the node leads.
func Role(leads bool) string { return nodeview.Role(leads) }

// Load fills the variable with what Disk returned before the crash. At a first start it changes
// nothing, and returns false.
func (Host) Load(into any) bool { return server.LoadDisk(into) }

// CrashPoint lets a crash come here, inside a step. Call it after each write to the disk.
func CrashPoint() {
	what := ""
	if trail.Watching {
		what = "comes to " + program.Callers()
	}
	step.CrashPoint(what)
}

// Field lets a view read a field that is private to another package, as in Field(n, "raft.term").
func Field(of any, path string) any {
	v := reflect.ValueOf(of)
	for _, name := range strings.Split(path, ".") {
		for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
			v = v.Elem()
		}
		if v.Kind() != reflect.Struct || !v.FieldByName(name).IsValid() {
			sched.Refuse(fmt.Sprintf("sim.Field finds no field %s on the way %s in a %T", name, path, of))
		}
		v = state.Exposed(state.Addressable(v).FieldByName(name))
	}
	return v.Interface()
}

// Copy returns a deep copy with the private fields, as a disk would keep it.
func Copy[T any](value T) (copied T) {
	text := codec.AppendWhole(nil, reflect.ValueOf(&value))
	codec.Decoder{WithPrivate: true}.Into(&copied, jsonbuf.Parse(text))
	return copied
}

// Replace lets `replacement` run instead of a function, or of a method such as (*Peer).Send. Use it
// for a transport or a store that the adapter cannot pass in. Call it in `start`, or before Main if
// an init function calls the original.
func Replace[F any](original, replacement F) {
	sched.Refuse("sim.Replace must be called directly, with the name of a function or a method")
}

// FillIn marks what `scrutineer init go` could not guess. A run that reaches it is refused.
func FillIn[T any](what string) (value T) {
	sched.Refuse("the adapter is a draft; replace this sim.FillIn with " + what)
	return value
}

// Assume adds a sentence to the assumptions that a report lists. Call it before Main.
func Assume(text string) { program.Assume(text) }

// MayExit says that the code ends its process on purpose and expects a restart, whether by os.Exit,
// by log.Fatal or by a panic. It covers the exits whose message or place, such as "node.go:57",
// contains one of the texts. Without texts it covers each exit and each panic(err). Call it before
// Main.
func MayExit(texts ...string) {
	if !sched.IsLoading() {
		sched.Refuse("call sim.MayExit before sim.Main")
	}
	node.AllowExits(texts)
}

// Setting declares a setting for --set, --vary and suites. Call it before Main; a node calls the
// result to get the value. For a string, `choices` lists all values. For a number, it may give the
// least and the greatest.
func Setting[T int | bool | string](name string, usual T, sentence string, choices ...T) func() T {
	declaration, value := Object{"default": usual, "sentence": sentence}, usual
	settings.Declare(name, declaration, func(text json.RawMessage) {
		if value = usual; text != nil {
			_ = json.Unmarshal(text, &value) // Scrutineer has checked the value already.
		}
	})
	_, isText := any(usual).(string)
	if _, isNumber := any(usual).(int); isNumber && len(choices) == 2 {
		declaration["min"], declaration["max"] = choices[0], choices[1]
	} else if isText != (len(choices) > 0) {
		sched.Refuse(fmt.Sprintf("the setting %q has %d choices; accepted: all values of a text, "+
			"or the least and the greatest of a number", name, len(choices)))
	} else if isText {
		declaration["choices"] = choices
	}
	return func() T {
		if program.AdapterFile == "" { // Before Main, --set would have no effect.
			sched.Refuse(fmt.Sprintf("the setting %q has no value before sim.Main; read it in the "+
				"function that makes a node", name))
		}
		return value
	}
}
