// The rewritten program as a whole: its packages, its output, and the functions that the adapter
// replaces.

package sched

import (
	"flag"
	"fmt"
	"log"
	"os"
	"reflect"
	"runtime"
	"strings"
	"syscall"
	"time"

	"scrutineer/choice"
	"scrutineer/loggers"
)

// The user's code may give its own meaning to string, true and nil, so rewritten code uses these.
type Name = string

const Yes = true

var Nothing any

// A Package is what the rewriter says of one package.
type Package struct {
	Path                string
	Folder, ShortFolder string         // of its sources: in full, and as traces show it
	Resets              []func()       // each gives a global its value from before the initialisation
	Initialise          func()         // sets its globals, and calls its init functions
	Globals             []Global       // that may change
	Constants           map[any]string // the names of the values of its own integer types
	Types               []any          // an empty slice of each
	IsForIDs            bool           // it is rewritten only because of its random ids
}

// Facts describe the program.
type Facts struct {
	Language, Toolchain  int       // the minor versions of go.mod and of Go's library
	Foreign              string    // the imports beyond the standard library that run as they are
	HasOtherVersions     bool      // they come from a GOPATH, and not from where go.mod says
	HasNewTimers         bool      // the build chooses those of Go 1.23
	HasFiles, HasServers bool      // it names the stand-ins of these
	TriesLocks           bool      // it calls TryLock or TryRLock
	Loggers              string    // the paths of //scrutineer:logger, with spaces between them
	Untested             string    // which versions of a client are newer than the tested ones
	SharedIDs            string    // the packages that run as they are, and have random globals
	Durations            Durations // its constants, if it uses a store
}

// Durations are in nanoseconds.
type Durations []time.Duration

// A Global is a variable of a package.
type Global struct {
	Name    string
	Address any
}

var (
	// Packages has the rewritten packages, each after those that it imports.
	Packages []Package
	// Build is what the rewriter says of the whole program.
	Build Facts
	// IsInContainer says that each node is the first process of a container.
	IsInContainer bool
	// Verbose says whether anybody reads what the code prints.
	Verbose bool
	// Output is the process's standard output. The code has another file in its place.
	Output *os.File

	realStderr = os.Stderr
	devNull    *os.File
	resets     []func()
	names      = map[reflect.Type]map[string]string{} // by type and number
)

func init() {
	runtime.GOMAXPROCS(1) // a switch between goroutines is then ten times as fast
}

// seclude takes the output and the real files away from the user's code, for good.
func seclude() {
	copied, err := syscall.Dup(1)
	null, nullErr := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil || nullErr != nil {
		failToLoad(fmt.Sprint("the output cannot be redirected: ", err, nullErr))
	}
	Output, os.Stderr = os.NewFile(uintptr(copied), "output"), os.Stdout
	devNull = null
	printTo(devNull)
	log.SetOutput(os.Stdout)
	// Whatever gets past the rewriter can open no file, socket or pipe to a process. Go's timers need
	// a file of their own, which the first sleep opens.
	time.Sleep(time.Nanosecond)
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 3, Max: 3}); err != nil {
		failToLoad("the limit on open files cannot be lowered: " + err.Error())
	}
}

func printTo(file *os.File) {
	if err := syscall.Dup3(int(file.Fd()), 1, 0); err != nil {
		failToLoad("the output cannot be redirected: " + err.Error())
	}
}

// SetVerbose sends what the code prints to standard error, or nowhere. Most loggers have no
// stand-in that could look at Verbose.
func SetVerbose(is bool) {
	if is && !Verbose {
		printTo(realStderr)
	} else if !is && Verbose {
		printTo(devNull)
	}
	Verbose = is
}

func failToLoad(why string) {
	fmt.Fprintln(realStderr, why)
	os.Exit(1)
}

// SetBuild is called once, before the adapter.
func SetBuild(facts Facts) {
	Build, HasSynchronousTimers = facts, facts.HasNewTimers
	loggers.Declared = strings.Fields(facts.Loggers)
	for i := range Packages {
		if loggers.Has(Packages[i].Path, true) {
			Packages[i].Globals = nil
		}
	}
	for _, setting := range strings.Split(os.Getenv("GODEBUG"), ",") {
		key, value, _ := strings.Cut(setting, "=")
		if key == "asynctimerchan" && facts.Toolchain >= 23 {
			HasSynchronousTimers = value == "0"
		}
	}
}

// AtStart lets a stand-in reset a global of its real package at the start of each life.
func AtStart(reset func()) { resets = append(resets, reset) }

// AddPackage is called once for each rewritten package.
func AddPackage(p Package) {
	Packages = append(Packages, p)
	for value, name := range p.Constants {
		v := reflect.ValueOf(value)
		if names[v.Type()] == nil {
			names[v.Type()] = map[string]string{}
		}
		names[v.Type()][string(appendInteger(nil, v))] = name
	}
}

// NameOf returns the name of the constant with this value and type; empty if there is none.
func NameOf(v reflect.Value) string {
	if all := names[v.Type()]; all != nil {
		return all[string(appendInteger(nil, v))]
	}
	return ""
}

// HasNames says whether any constant has this type.
func HasNames(t reflect.Type) bool { return names[t] != nil }

// Initialise does what Go does before main. A goroutine calls it at the start of each life.
func Initialise() {
	flag.CommandLine = flag.NewFlagSet(os.Args[0], flag.PanicOnError)
	log.SetOutput(os.Stderr)
	log.SetFlags(0)
	log.SetPrefix("")
	for _, reset := range resets {
		reset()
	}
	for _, p := range Packages {
		if p.IsForIDs && !RenewsIDs() {
			continue
		}
		for _, reset := range p.Resets {
			reset()
		}
		p.Initialise()
	}
	showTokensOfGlobals()
}

// RenewsIDs is false in the replay of a trace whose nodes shared the random ids that came from a
// dependency into a global.
func RenewsIDs() bool { return !choice.IsOldEdition }

// Clearer returns a function that clears a global.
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

// runUntil runs goroutines and timers as a real clock would.
func runUntil(isDone func() bool) {
	for Settle(); !isDone(); Settle() {
		next := Earliest()
		if Live.hasSucceeded {
			os.Exit(0)
		} else if Live.IsOver() {
			failToLoad(Live.Exit + Live.Panic + Live.Unsupported + Intrusion)
		} else if next == nil {
			failToLoad("fatal error: all goroutines are asleep")
		}
		Live.Now = next.When
		next.Fire()
	}
}

// Run runs a whole program alone. It shows that the rewriter keeps the meaning of the code.
func Run(main func()) {
	Restart()
	printTo(Output)
	Verbose, IsClockExact, os.Stderr = true, true, realStderr
	Spawn(nowhere, func() {
		Initialise()
		main()
		os.Exit(0)
	})
	runUntil(func() bool { return false })
}

// Before the first life, these are the replacements for all lives.
var lasting = map[string]any{}

// Replace lets another function take the place of the one with this key, for the rest of the life.
func Replace[F any](key string, _, replacement F) {
	if me == loader {
		lasting[key] = replacement
	} else {
		Live.replacements[key] = replacement
	}
}

// originalCall is the call of a replaced method that is about to reach the method itself.
var originalCall struct {
	key string
	by  *Goroutine
}

// Original stands around a method where its own replacement names it.
func Original[F any](key string, method F) F {
	v := reflect.ValueOf(method)
	return reflect.MakeFunc(v.Type(), func(arguments []reflect.Value) []reflect.Value {
		originalCall.key, originalCall.by = key, me
		defer func() { originalCall.by = nil }() // an interface may have led to another type
		if v.Type().IsVariadic() {
			return v.CallSlice(arguments)
		}
		return v.Call(arguments)
	}).Interface().(F)
}

// Replacement returns the function that takes the place of this one; nil if there is none.
func Replacement(key string) any {
	if originalCall.by == me && originalCall.key == key {
		originalCall.by = nil
		return nil
	} else if replacement, ok := Live.replacements[key]; ok {
		return replacement
	}
	return lasting[key]
}

// Replaced stands around a function that the adapter may replace.
func Replaced[F any](key string, f F) F {
	if replacement, ok := Replacement(key).(F); ok {
		return replacement
	}
	return f
}
