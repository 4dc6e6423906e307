// The adapter's view, in the words of the wire.

package sim

import (
	"encoding/json"
	"fmt"
	"reflect"
	"sort"
	"strings"

	"scrutineer/sched"
)

type view struct {
	text, role, term string
}

// This chooses only the names of inputs, and who gets a write. Scrutineer reads the role itself.
func (v view) leads() bool {
	before, _, isThere := strings.Cut(strings.ToLower(v.role), "leader")
	return isThere && !strings.Contains(before, "not") && !strings.Contains(before, "non")
}

// read calls the adapter's View or Disk. A panic there is the adapter's, and so no finding.
func read(what string, f func()) {
	sched.Outside(func() {
		defer func() {
			if cause := recover(); cause != nil && !sched.Live.IsOver() {
				sched.Live.Unsupported = fmt.Sprintf("%s: the adapter's %s panics: %v",
					sched.Callers(), what, cause)
			}
		}()
		f()
	})
}

func (l *life) view() (v view) {
	if l.View == nil { // the start waits for its jitter or for the store
		return view{text: `{"role":"waiting"}`, role: "waiting"}
	}
	read("View", func() { v = viewOf(l.View()) })
	return v
}

func viewOf(members Object) (v view) {
	names := make([]string, 0, 8)
	for name := range members { // the library's sort would take longer for so few
		names = append(names, name)
		for k := len(names) - 1; k > 0 && name < names[k-1]; k-- {
			names[k], names[k-1] = names[k-1], name
		}
	}
	text := append(make([]byte, 0, 256), '{')
	for _, name := range names {
		value := members[name]
		switch name {
		case "role":
			v.role = roleOf(value)
			value = v.role
		case "term":
			if term := reflect.ValueOf(value); term.CanInt() && term.Int() < 0 {
				value = 0 // some code begins at -1
			}
			v.term = string(encode(nil, reflect.ValueOf(value), true))
		case "voted_for":
			value = voteOf(reflect.ValueOf(value))
		}
		if text = appendKey(text, name); name == "log" {
			text = append(appendLog(text, reflect.ValueOf(value)), ',')
		} else {
			text = append(encode(text, reflect.ValueOf(value), true), ',')
		}
	}
	v.text = string(closed(text, '}'))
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
	} else if v.IsValid() && sched.NameOf(v) != "" {
		return sched.NameOf(v)
	} else if v.IsValid() && sched.HasNames(v.Type()) {
		return fmt.Sprint(role) // the zero value, perhaps, before the node has begun
	}
	sched.Refuse(fmt.Sprintf(`the view's role is %#v, which has no name; write sim.Role(ROLE == `+
		"LEADER) with your own field and constant", role))
	return ""
}

// A negative number and an empty text are no vote.
func voteOf(vote reflect.Value) any {
	node := -1
	switch vote = reflect.Indirect(vote); {
	case vote.CanInt():
		node = int(vote.Int())
	case vote.CanUint():
		node = int(vote.Uint())
	case vote.Kind() == reflect.String && vote.Len() > 0:
		node = Number(vote.String())
	}
	if node < 0 {
		return nil
	} else if node >= len(live.addresses) {
		sched.Refuse(fmt.Sprintf("the view's voted_for is %d, but nodes count from 0 to %d", node,
			len(live.addresses)-1))
	}
	return nameOf(node)
}

// An entry is a struct with a field Term, and its other fields are its value.
func appendLog(text []byte, log reflect.Value) []byte {
	if log.Kind() != reflect.Slice {
		sched.Refuse("the view's log must be a slice of structs that have a field Term")
	}
	text = append(text, '[')
	e := encoder{isDisk: true}
	var term, values []byte
	var count int
	for i := 0; i < log.Len(); i++ {
		entry := log.Index(i)
		for entry.Kind() == reflect.Pointer || entry.Kind() == reflect.Interface {
			entry = entry.Elem()
		}
		if entry.Kind() != reflect.Struct {
			sched.Refuse("the view's log must be a slice of structs that have a field Term")
		}
		entry = sched.Addressable(entry)
		term, values, count = append(term[:0], "null"...), values[:0], 0
		for _, f := range fieldsOf(entry.Type()) {
			e.owner, e.field = entry.Type(), f.name
			value := sched.Exposed(entry.Field(f.index))
			if len(f.name) >= 4 && strings.EqualFold(f.name[len(f.name)-4:], "term") {
				term = e.value(term[:0], value)
			} else {
				values, count = append(e.value(values, value), ','), count+1
			}
		}
		text = append(append(append(text, `{"term":`...), term...), `,"value":`...)
		if count == 1 {
			text = closed(append(text, values...), '}')
		} else {
			text = append(closed(append(append(text, '['), values...), ']'), '}')
		}
		text = append(text, ',')
	}
	return closed(text, ']')
}

// watchView lets a trace say which line has changed which members of the view.
func (l *life) watchView() {
	sched.AfterWrite = func() (string, []string) { return "", nil }
	if l.View == nil {
		return
	}
	now := l.view()
	sched.AfterWrite = func() (meaning string, changes []string) {
		before := now
		if now = viewOf(l.View()); now.role != before.role {
			meaning = nameOf(sched.Node) + " becomes " + now.role
		}
		return meaning, now.changesSince(before)
	}
}

func (v view) changesSince(before view) (names []string) {
	var old, members map[string]json.RawMessage
	_ = json.Unmarshal([]byte(before.text), &old) // after a failure, all members are new
	_ = json.Unmarshal([]byte(v.text), &members)
	for name, value := range members {
		if string(value) != string(old[name]) {
			names = append(names, name)
		}
	}
	sort.Strings(names)
	return names
}
