// Package node says which node the process simulates now, and whether that node has ended.
//
// An incarnation is the time from one start of a node to its crash. A process simulates many
// incarnations of all nodes, one after the other.
package node

import "errors"

// An Incarnation records how the node has ended by itself. Once Panic, Exit or Refusal is set, no
// more code runs.
type Incarnation struct {
	Observer
	Panic   string // Panic describes a bug that has ended the node.
	Advice  string // A report prints the advice after Panic.
	Exit    string // Exit describes an intended exit.
	Refusal *Refusal

	IsSimulated bool // The node only runs forward, so nobody needs its state.
	SharesClock bool // Beside a store, the clock has begun at the time of the cluster.

	// HasHadTrouble is set by a failed write, a failed dial or a signal. The code may then exit.
	HasHadTrouble bool
	// HasStartMetFailure is set from a failed call of the store until the adapter has made its node.
	// A service that cannot reach its store at the start usually exits, and is started again.
	HasStartMetFailure bool
	// BoundOfView describes behaviour that was cut while the view ran, outside any step.
	BoundOfView string
}

// A Refusal says why the runtime cannot simulate the code.
type Refusal struct {
	Text string
	Asks map[string]any // Another attempt may succeed with these settings, if there are any.

	IsSearchOnly bool // A simulation can run this code.
}

// A SearchError describes an obstacle that only a search has.
type SearchError string

func (e SearchError) Error() string { return string(e) }

// RefusalFor returns the refusal that has the text of this error.
func RefusalFor(err error) *Refusal {
	_, isSearchOnly := err.(SearchError)
	return &Refusal{Text: err.Error(), IsSearchOnly: isSearchOnly}
}

// InSearch returns a SearchError, or nil in a simulation.
func InSearch(why string) error {
	if Current.IsSimulated {
		return nil
	}
	return SearchError(why)
}

// OfPatch returns the error for something that only the build with patched clients lacks.
func OfPatch(why string) error {
	if HasSecondBuild {
		return SearchError(why)
	}
	return errors.New(why)
}

// WithOwnClock returns the error for a timestamp that leaves the incarnation. It returns nil if the
// timestamp means the same elsewhere.
func WithOwnClock(why string) error {
	if Current.IsSimulated && !Current.SharesClock {
		return errors.New(why)
	}
	return InSearch(why)
}

// An Observer shows the lower layers what the rest of the cluster could see of the node.
type Observer interface {
	// ViewAndDisk returns what the adapter's View and Disk show now.
	ViewAndDisk() string
	// PossibleDisks returns the JSON of each disk that a crash may leave, with unchanged timestamps.
	PossibleDisks() string
	// TakesCalls reports whether a message or a client may start a goroutine.
	TakesCalls() bool
}

// Unobserved is the Observer of code that runs without an adapter.
type Unobserved struct{}

func (Unobserved) ViewAndDisk() string   { return "" }
func (Unobserved) PossibleDisks() string { return "" }
func (Unobserved) TakesCalls() bool      { return true }

var (
	// Index is the number of the simulated node. Node 0 is n1 on the wire.
	Index int
	// Count is the size of the cluster.
	Count = 1
	// IsInContainer says that each node is the first process of a container.
	IsInContainer bool
	// HasSecondBuild says that simulations run another program, whose clients are not patched.
	HasSecondBuild bool
	// Current is the incarnation that runs now.
	Current = Incarnation{Observer: Unobserved{}}
	// Intrusion is set when a goroutine that we do not schedule has entered rewritten code. It
	// outlasts a restart, because no later answer of the process can be trusted.
	Intrusion string
)

// Restart begins a new incarnation.
func Restart() { Current = Incarnation{Observer: Unobserved{}} }

// Name returns the name of a node on the wire.
func Name(index int) string {
	const names = "n1n2n3n4n5n6n7n8n9" // A part of a constant needs no allocation.
	if 0 <= index && 2*index < len(names) {
		return names[2*index : 2*index+2]
	}
	return "n" + string(rune('1'+index))
}

// IsOver reports whether the incarnation has ended by itself.
func IsOver() bool {
	return Current.Panic != "" || Current.Exit != "" || Current.Refusal != nil || Intrusion != ""
}

// MarkUnsupported ends the incarnation with a refusal, and returns. Code that runs inside one of
// the node's goroutines calls sched.Refuse instead, which does not return.
func MarkUnsupported(why string) { Current.Refusal = &Refusal{Text: why} }

// MarkIf is like MarkUnsupported, but does nothing if the error is nil.
func MarkIf(err error) {
	if err != nil {
		Current.Refusal = RefusalFor(err)
	}
}

// Ending describes why the incarnation is over. It returns "" while the node runs.
func Ending() string {
	text := Current.Panic + Current.Exit
	if Current.Refusal != nil {
		text += Current.Refusal.Text
	}
	return text + Intrusion
}
