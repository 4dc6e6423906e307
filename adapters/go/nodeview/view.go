// Package nodeview translates the result of the adapter's View into the form of the wire.
package nodeview

import (
	"encoding/json"
	"fmt"
	"reflect"
	"sort"
	"strings"

	"scrutineer/codec"
	"scrutineer/jsonbuf"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/trail"
)

// A View is what properties and traces see of a node.
type View struct {
	Text string // Text has the whole view as JSON.
	Role string
	Ballot
}

// Leads reports whether the role sounds like a leader's. That only decides the names of inputs, and
// who gets a client's write. Scrutineer interprets the role itself.
func (v View) Leads() bool {
	before, _, isThere := strings.Cut(strings.ToLower(v.Role), "leader")
	return isThere && !strings.Contains(before, "not") && !strings.Contains(before, "non")
}

// Role returns the role of a node that only knows whether it leads.
func Role(leads bool) string {
	if leads {
		return "leader"
	}
	return "peer"
}

// OfRaft implements sim.RaftView. It is nil unless the build has patched hashicorp/raft.
var OfRaft func() jsonbuf.Object

// OperationsOfRaft is what a node on that library offers unless its adapter names its own.
var OperationsOfRaft map[string]any

// Guard runs the adapter's View or Disk. A panic there is the adapter's fault, so it leads to a
// refusal instead of a finding.
func Guard(what string, f func()) {
	sched.Outside(func() {
		defer func() {
			if cause := recover(); cause != nil && !node.IsOver() {
				sched.BlameAdapter(fmt.Sprintf("its %s panics: %v", what, cause))
			}
		}()
		f()
	})
}

// Read calls the adapter's View, which is nil until the adapter's start has returned.
func Read(source func() jsonbuf.Object) (v View) {
	if source == nil {
		return View{Text: `{"role":"waiting"}`, Role: "waiting"}
	}
	Guard("View", func() { v = of(source()) })
	return v
}

// Most steps leave the view as it is, so the function `of` reuses its last text.
var (
	buffer   []byte
	lastText string
)

func of(members jsonbuf.Object) (v View) {
	names := make([]string, 0, 8)
	for name := range members { // For so few names, an insertion sort is faster than package sort.
		names = append(names, name)
		for k := len(names) - 1; k > 0 && name < names[k-1]; k-- {
			names[k], names[k-1] = names[k-1], name
		}
	}
	text := append(buffer[:0], '{')
	for _, name := range names {
		value := members[name]
		switch name {
		case "role":
			v.Role = roleOf(value)
			value = v.Role
		case "term":
			v.Term = termOf(value)
		case "voted_for":
			if v.Vote, value = voteOf(value), nil; v.Vote != "" {
				value = v.Vote
			}
		}
		if text = jsonbuf.Key(text, name); name == "term" {
			text = append(append(text, v.Term...), ',')
		} else if name == "log" {
			text = append(appendLog(text, reflect.ValueOf(value)), ',')
		} else {
			text = append(codec.AppendWhole(text, reflect.ValueOf(value)), ',')
		}
	}
	if buffer = jsonbuf.Close(text, '}'); string(buffer) != lastText {
		lastText = string(buffer)
	}
	v.Text = lastText
	return v
}

func roleOf(role any) string {
	v := reflect.ValueOf(role)
	if stringer, ok := role.(fmt.Stringer); ok {
		return stringer.String()
	} else if v.Kind() == reflect.String {
		return v.String()
	} else if v.Kind() == reflect.Bool {
		return Role(v.Bool())
	} else if v.IsValid() && program.ConstantName(v) != "" {
		return program.ConstantName(v)
	} else if v.IsValid() && program.Constants(v.Type()) != nil {
		// No constant names this value. It may be zero before the node has begun.
		return fmt.Sprint(role)
	}
	sched.Refuse(fmt.Sprintf(`the view's role is %#v, which has no name; write sim.Role(ROLE == `+
		"LEADER) with your own field and constant", role))
	return ""
}

func termOf(value any) string {
	term := reflect.ValueOf(value)
	if term.CanInt() && term.Int() < 0 {
		return "0" // Some code begins at -1.
	}
	return string(codec.AppendWhole(nil, term))
}

// voteOf returns the name of a node, or "". A negative number and an empty string mean no vote.
func voteOf(value any) string {
	index := -1
	switch vote := reflect.Indirect(reflect.ValueOf(value)); {
	case vote.CanInt():
		index = int(vote.Int())
	case vote.CanUint():
		index = int(vote.Uint())
	case vote.Kind() == reflect.String && vote.Len() > 0:
		index = network.Number(vote.String())
	}
	if index < 0 {
		return ""
	} else if index >= node.Count {
		sched.Refuse(fmt.Sprintf("the view's voted_for is %d, but nodes count from 0 to %d", index,
			node.Count-1))
	}
	return node.Name(index)
}

// appendLog takes a slice of structs with a field Term. The other fields are the entry's value.
func appendLog(text []byte, entries reflect.Value) []byte {
	const refusal = "the view's log must be a slice of structs that have a field Term"
	if entries.Kind() != reflect.Slice {
		sched.Refuse(refusal)
	}
	text = append(text, '[')
	term, values := make([]byte, 0, 24), make([]byte, 0, 128)
	for i := 0; i < entries.Len(); i++ {
		entry, count := entries.Index(i), 0
		for entry.Kind() == reflect.Pointer || entry.Kind() == reflect.Interface {
			entry = entry.Elem()
		}
		if entry.Kind() != reflect.Struct {
			sched.Refuse(refusal)
		}
		term, values = append(term[:0], "null"...), values[:0]
		codec.EachField(entry, func(name string, value []byte) {
			if len(name) >= 4 && strings.EqualFold(name[len(name)-4:], "term") {
				term = append(term[:0], value...)
			} else {
				values, count = append(append(values, value...), ','), count+1
			}
		})
		text = append(append(append(text, `{"term":`...), term...), `,"value":`...)
		if count == 1 {
			text = jsonbuf.Close(append(text, values...), '}')
		} else {
			text = append(jsonbuf.Close(append(append(text, '['), values...), ']'), '}')
		}
		text = append(text, ',')
	}
	return jsonbuf.Close(text, ']')
}

// Watcher lets a trace say which line has changed which members of the view.
func Watcher(source func() jsonbuf.Object) trail.ViewWatcher {
	if source == nil {
		return func() (string, []string) { return "", nil }
	}
	now := Read(source)
	return func() (meaning string, changes []string) {
		before := now
		if now = of(source()); now.Role != before.Role {
			meaning = node.Name(node.Index) + " becomes " + now.Role
		}
		return meaning, now.changesSince(before)
	}
}

func (v View) changesSince(before View) (names []string) {
	var old, members map[string]json.RawMessage
	_ = json.Unmarshal([]byte(before.Text), &old) // If the view has failed, all members count as new.
	_ = json.Unmarshal([]byte(v.Text), &members)
	for name, value := range members {
		if string(value) != string(old[name]) {
			names = append(names, name)
		}
	}
	sort.Strings(names)
	return names
}

// ShowsOnlyElection reports whether the view has a role, and no member of the user's own.
func (v View) ShowsOnlyElection() bool {
	if v.Role == "" {
		return false
	}
	for name := range jsonbuf.Parse([]byte(v.Text)).(map[string]any) {
		switch name {
		case "role", "term", "voted_for", "leader", "log", "log_start", "commit", "members":
		default:
			return false
		}
	}
	return true
}
