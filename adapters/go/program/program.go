// Package program describes the rewritten program: its packages, its globals, and the places in
// its source. Code that the rewriter generates fills it in while the process loads.
package program

import (
	"flag"
	"log"
	"os"
	"reflect"
	"strings"
	"time"

	"scrutineer/coverage"
	"scrutineer/loggers"
)

// Name replaces `string` in generated code, because the user's code may redefine that word.
type Name = string

// Yes replaces `true` in generated code.
const Yes = true

// Nothing replaces `nil` in generated code.
var Nothing any

// A Package describes one rewritten package.
type Package struct {
	Path        string
	Folder      string // Folder is the full path of the sources.
	ShortFolder string // Traces print this prefix before a file's name.
	// Each function gives a global the value that it had before Initialise.
	Resets     []func()
	Initialise func()         // Initialise sets the globals, and calls the init functions.
	Globals    []Global       // Only globals that may change are listed.
	Constants  map[any]string // Each constant of an integer type maps to its name.
	Types      []any          // An empty slice represents each declared type.
	IsClient   bool           // The package belongs to a whole client.
}

// Facts describe the program as a whole.
type Facts struct {
	Language, Toolchain int    // Both are minor versions: of go.mod, and of Go's library.
	Foreign             string // These dependencies are not rewritten.
	HasOtherVersions    bool   // The dependencies come from a GOPATH instead of go.mod.
	HasNewTimers        bool   // Stop and Reset empty a timer's channel, as since Go 1.23.
	// These say whether the code writes files, and whether it uses HTTP or gRPC.
	HasFiles, HasServers bool
	TriesLocks           bool // The code calls TryLock or TryRLock.
	ReadsChannelStates   bool // The code asks a channel of gRPC for its state.
	// Loggers has the paths of //scrutineer:logger, separated by spaces.
	Loggers   string
	Untested  string    // Untested says which clients are newer than the tested versions.
	SharedIDs string    // These packages have random globals but are not rewritten.
	Durations Durations // If the code uses a store, Durations has its constant durations.

	// HasWholeClients is set in the second build, which only simulations beside a store run.
	HasWholeClients bool
	NoSearch        string // If that is the only build, NoSearch says why the first has failed.

	HasSockets bool     // The nodes exchange their own bytes by TCP or UDP.
	ReliesOn   []string // The short report prints these assumptions.
	Functions  []Function
	Obstacles  []Obstacle
}

// Durations lets generated code list durations without importing package time.
type Durations []time.Duration

// A Global is a variable of a package.
type Global struct {
	Name    string
	Address any
}

var (
	// Packages lists the rewritten packages in the order in which Go has initialised them.
	Packages []Package
	// Build holds the facts that the rewriter has found.
	Build Facts
	// AdapterFile is the path of the file that calls sim.Main. It is empty before that call.
	AdapterFile string

	resets      []func()
	assumptions []string
	constants   = map[reflect.Type]map[int64]string{}
)

// SetBuild is called once, before the adapter runs.
func SetBuild(facts Facts) {
	Build = facts
	loggers.Declared = strings.Fields(facts.Loggers)
	for i := range Packages {
		if loggers.Has(Packages[i].Path, true) {
			Packages[i].Globals = nil
		}
	}
	for _, setting := range strings.Split(os.Getenv("GODEBUG"), ",") {
		key, value, _ := strings.Cut(setting, "=")
		if key == "asynctimerchan" && facts.Toolchain >= 23 {
			Build.HasNewTimers = value == "0"
		}
	}
}

// AddPackage is called once for each rewritten package.
func AddPackage(p Package) {
	Packages = append(Packages, p)
	for value, name := range p.Constants {
		v := reflect.ValueOf(value)
		if constants[v.Type()] == nil {
			constants[v.Type()] = map[int64]string{}
		}
		constants[v.Type()][bitsOf(v)] = name
	}
}

func bitsOf(integer reflect.Value) int64 {
	if integer.CanInt() {
		return integer.Int()
	}
	return int64(integer.Uint())
}

// Constants returns the names of the constants of a type by their values, or nil if it has none.
func Constants(t reflect.Type) map[int64]string { return constants[t] }

// ConstantName returns the name of the constant with this value and type, or "".
func ConstantName(v reflect.Value) string {
	if all := constants[v.Type()]; all != nil {
		return all[bitsOf(v)]
	}
	return ""
}

// IsRewritten reports whether the package with this import path is rewritten.
func IsRewritten(path string) bool {
	for _, p := range Packages {
		if p.Path == path {
			return true
		}
	}
	return false
}

// IsLogger reports whether the package only logs or counts, so that it stays out of the state.
func IsLogger(path string) bool { return loggers.Has(path, IsRewritten(path)) }

// Assume adds a sentence to the assumptions that a report lists.
func Assume(text string) { assumptions = append(assumptions, text) }

// Assumptions returns a copy of the sentences that Assume has added.
func Assumptions() []string { return append([]string(nil), assumptions...) }

// ReliesOn returns the assumptions that even a short report prints.
func ReliesOn() []string {
	all := append([]string(nil), Build.ReliesOn...)
	if Library.ReliesOn != nil {
		all = append(all, Library.ReliesOn()...)
	}
	return all
}

// BeforeInit runs at each start, after the resets of AtStart and before the user's packages.
var BeforeInit = func() {}

// AtStart registers a function that resets a global at each start of a node.
func AtStart(reset func()) { resets = append(resets, reset) }

// Initialise does what Go does before main. One process simulates many starts, so it first resets
// the globals.
func Initialise() {
	flag.CommandLine = flag.NewFlagSet(os.Args[0], flag.PanicOnError)
	log.SetOutput(os.Stderr)
	log.SetFlags(0)
	log.SetPrefix("")
	coverage.RepeatLoading()
	for _, reset := range resets {
		reset()
	}
	BeforeInit()
	for _, p := range Packages {
		for _, reset := range p.Resets {
			reset()
		}
		p.Initialise()
	}
}

// Clearer returns a function that sets a global to its zero value.
func Clearer[T any](global *T) func() {
	return func() {
		var zero T
		*global = zero
	}
}

// Restorer returns a function that gives a global its present value again.
func Restorer[T any](global *T) func() {
	value := *global
	return func() { *global = value }
}
