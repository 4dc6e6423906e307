// Package step records what happens in one step, which is a node's reaction to one event: the
// choices that it meets, the operations that could fail, and the behaviour that the runtime cuts.
package step

import (
	"sort"

	"scrutineer/choice"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/trail"
)

// A Fault is a kind of operation that may fail. Its value is its name on the wire.
type Fault string

const (
	WriteFault Fault = "write"
	DialFault  Fault = "dial"
)

// Options say how a step is to run.
type Options struct {
	IsStart bool           // The step runs the adapter's start.
	Variant choice.Variant // The step takes this preemption.
	Fault   Fault          // An operation of this kind fails, unless Fault is empty.
	FaultAt int            // FaultAt says which of these operations fails, counted from 1.

	IsReported   bool // The answer needs the number of possible faults, and the fixed choices.
	SkipsChoices bool // The step takes no preemption, and nobody asks how many it offers.

	OnCrashPoint func(what string) // If set, this function receives the calls of CrashPoint.
}

// A Record holds what a step has met so far.
type Record struct {
	Options       Options
	Number        int // The start is step 0.
	Choices       choice.Step
	ChoiceSite    *program.Site // The latest choice was made here.
	Writes, Dials int           // This many writes and dials could have failed.
	Failure       string        // Failure describes the operation that has failed.
	Bounds        []string      // These sorted sentences say which behaviour was cut.
	Abandons      bool          // A call or a goroutine was dropped where real code would go on.

	FailedSQL map[string]string // Each statement that has got an error maps to the user's line.
}

// Current is the record of the present step.
var Current Record

// Begin starts the record of the next step.
func Begin(options Options) {
	number := Current.Number + 1
	if options.IsStart {
		number = 0
	}
	Current = Record{Options: options, Number: number}
	Current.Choices.Variant = options.Variant
	trail.BeginStep()
}

// NoteFailedSQL lets Scrutineer name the line of a statement that fails each time.
func NoteFailedSQL(sql, place string) {
	if Current.FailedSQL == nil {
		Current.FailedSQL = map[string]string{}
	}
	Current.FailedSQL[sql] = place
}

// IsStart reports whether the node has had no event since its start.
func IsStart() bool { return Current.Number == 0 }

// Choose returns the index of one of n candidates. The usual candidate has the index 0.
func Choose(kind choice.Kind, n int) int { return ChooseIn(kind.Group(), kind, n) }

// ChooseIn is like Choose, but numbers the preemptions in another group. Within a start, all
// preemptions count as choice.StartOrder.
func ChooseIn(group choice.Group, kind choice.Kind, n int) int {
	choices := &Current.Choices
	if IsStart() && choice.Table[kind].Treatment == choice.Preemption {
		if choices.Choose(choice.Start, n); choices.Stalls {
			return 0
		}
		return choices.Choose(choice.StartOrder, n)
	}
	return choices.ChooseIn(group, kind, n)
}

// ChooseAt is like Choose, for a choice that comes while no goroutine runs. Reports name the site.
func ChooseAt(site *program.Site, kind choice.Kind, n int) int {
	Current.ChoiceSite = site
	return Choose(kind, n)
}

// Bound records that the step has cut behaviour that real code has. A report quotes the text.
func Bound(text string) {
	index := sort.SearchStrings(Current.Bounds, text)
	if index == len(Current.Bounds) || Current.Bounds[index] != text {
		Current.Bounds = append(Current.Bounds, text)
		sort.Strings(Current.Bounds)
	}
}

// Abandon is like Bound, for a step that drops a call or stops a goroutine for good.
func Abandon(text string) {
	Current.Abandons = true
	Bound(text)
}

// IsVoid reports whether the node has ended, or has stopped behaving like real code.
func IsVoid() bool { return node.IsOver() || len(Current.Bounds) > 0 }

// CrashPoint says that a crash may come here, inside the step. It is called after each write, and
// after each send, because the write that a message relies on may come later. In a watched step,
// `what` says what has just happened.
func CrashPoint(what string) {
	if note := Current.Options.OnCrashPoint; note != nil {
		note(what)
	}
}
