// Rewritten code calls these functions around its assignments, but only while trail.Watching.

package hook

import (
	"reflect"
	"strings"
	"sync/atomic"

	"scrutineer/clock"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/state"
	"scrutineer/trail"
)

var rootsBeforeWrite string

// WillWrite records the node before an assignment, so that Wrote can see whether it has changed.
func WillWrite() {
	if sched.IsDeepInLoop() {
		return
	}
	if program.Library.Path != "" {
		changesOfView() // The library has made these changes, and not this assignment.
	}
	rootsBeforeWrite = state.TextOfRoots()
}

// ChangedRole is called by program.Library, whose assignments the trail does not show.
func ChangedRole() {
	if !trail.Watching {
		return
	} else if meaning, changes := changesOfView(); meaning != "" {
		trail.Did(meaning + " (" + program.UsersLines().Innermost() + ")")
		trail.AddEventHere(meaning, append(changes, trail.ChangesState)...)
	}
}

// NoteChange tells the trail of something other than an assignment that may have changed the view.
func NoteChange(fact string) {
	meaning, changes := changesOfView()
	trail.Did(fact + " (" + program.Caller() + ")")
	if trail.AddEventHere(fact, append(changes, trail.ChangesState)...); meaning != "" {
		trail.Comment(meaning + " at " + program.UsersLines().String())
	}
}

func changesOfView() (meaning string, changes []string) {
	sched.Outside(func() {
		defer func() { _ = recover() }() // The node may be half built.
		meaning, changes = trail.ViewChanges()
	})
	return meaning, changes
}

// Values lists what an assignment has written.
type Values []any

// Wrote is called after an assignment to a field, an element or a global. The trail shows the
// assignment if it has changed the node.
func Wrote(target string, values func() Values) { wrote(target, values, false) }

// WroteCaptured is like Wrote, for a variable that goroutines may share. The trail always shows it.
func WroteCaptured(target string, values func() Values) { wrote(target, values, true) }

func wrote(target string, values func() Values, isCaptured bool) {
	if sched.IsDeepInLoop() {
		return
	}
	fact, meaning, hasChanged := "", "", false
	var changes []string
	sched.Outside(func() {
		defer func() { _ = recover() }() // The node may be half built.
		hasChanged = isCaptured || state.TextOfRoots() != rootsBeforeWrite
		if all := values(); len(all) > 1 || clock.Current().IsWorthShowing(all[0]) {
			fact = target + " = " + all.text()
		}
		if hasChanged {
			meaning, changes = trail.ViewChanges()
		}
	})
	if fact != "" && program.IsInCallOfOwnLine() {
		// The field of a dependency, such as a semaphore's count, says nothing at the user's line.
		if trail.Did(fact + " (" + program.Caller() + ")"); meaning != "" {
			trail.AddEventHere(meaning, append(changes, trail.ChangesState)...)
		}
	} else if fact != "" && hasChanged {
		trail.Did(fact + " (" + program.Caller() + ")")
		trail.AddEventHere(fact, append(changes, trail.ChangesState)...)
	} else if fact != "" {
		trail.AddEventHere(fact) // The target may be a field of a reply, for example.
	}
	if meaning != "" {
		trail.Comment(meaning + " at " + program.UsersLines().String())
	}
}

func (all Values) text() string {
	var texts []string
	for _, value := range all {
		texts = append(texts, shortened(state.TextOf(loaded(value), 1)))
	}
	return strings.Join(texts, ", ")
}

// loaded returns the value inside a type of sync/atomic, and any other value unchanged.
func loaded(value any) any {
	v := reflect.Indirect(reflect.ValueOf(value))
	if v.Kind() != reflect.Struct || v.Type().PkgPath() != "sync/atomic" {
		return value
	}
	copied := reflect.New(v.Type())
	copied.Elem().Set(v)
	// The program keeps all methods of all types if it calls one by reflection, so name each type.
	switch atom := copied.Interface().(type) {
	case *atomic.Bool:
		return atom.Load()
	case *atomic.Int32:
		return atom.Load()
	case *atomic.Int64:
		return atom.Load()
	case *atomic.Uint32:
		return atom.Load()
	case *atomic.Uint64:
		return atom.Load()
	case *atomic.Value:
		return atom.Load()
	}
	return value
}

// shortened removes the quotes and commas from JSON, and cuts it to a readable length.
func shortened(json string) string {
	const sizeMax = 48
	if strings.HasPrefix(json, `{"hex":`) {
		return "..."
	}
	text := []rune(strings.NewReplacer(`""`, `""`, `"`, "", ",", " ").Replace(json))
	if len(text) > sizeMax {
		return string(text[:sizeMax]) + "..."
	}
	return string(text)
}
