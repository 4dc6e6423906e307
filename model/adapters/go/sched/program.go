// The rewritten program as a whole: its packages, its output, and the functions that it may not
// call as they are.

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
}

// A Global is a variable of a package.
type Global struct {
	Name    string
	Address any
}

var (
	// Packages has the rewritten packages, each after those that it imports.
	Packages []Package
	// Foreign names the imports beyond the standard library that run as they are.
	Foreign []string
	// Verbose says whether anybody reads what the code prints.
	Verbose bool
	// Output is the process's standard output. The code has another file in its place.
	Output *os.File

	realStderr = os.Stderr
	names      = map[reflect.Type]map[string]string{} // by type and number
)

func init() {
	runtime.GOMAXPROCS(1) // a switch between goroutines is then ten times as fast
	copied, err := syscall.Dup(1)
	null, nullErr := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil || nullErr != nil {
		failToLoad(fmt.Sprint("the output cannot be redirected: ", err, nullErr))
	}
	Output, os.Stderr = os.NewFile(uintptr(copied), "output"), os.Stdout
	printTo(null)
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

// ShowLogs sends what the code prints to standard error.
func ShowLogs() { printTo(realStderr) }

func failToLoad(why string) {
	fmt.Fprintln(realStderr, why)
	os.Exit(1)
}

// SetBuild takes the minor version of the language, and the paths for Foreign.
func SetBuild(version int, foreign string) {
	HasSynchronousTimers, Foreign = version >= 23, strings.Fields(foreign)
}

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
	for _, p := range Packages {
		for _, reset := range p.Resets {
			reset()
		}
		p.Initialise()
	}
}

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
		if Live.IsOver() {
			failToLoad(Live.Panic + Live.Unsupported)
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
	Verbose, os.Stderr = true, realStderr
	Spawn(nowhere, func() {
		Initialise()
		main()
		os.Exit(0)
	})
	runUntil(func() bool { return false })
}

func instead[F any](f F, call func(arguments []reflect.Value)) F {
	return reflect.MakeFunc(reflect.TypeOf(f), func(arguments []reflect.Value) []reflect.Value {
		call(arguments)
		return nil // the call never returns
	}).Interface().(F)
}

// Refused stands around a function that would reach the real system.
func Refused[F any](f F, why string) F {
	return instead(f, func([]reflect.Value) { Refuse(why) })
}

// RefusedType stands around an interface whose method is refused for this type.
func RefusedType[T any](value T, name, why string) T {
	if t := reflect.TypeOf(value); t != nil && strings.TrimPrefix(t.String(), "*") == name {
		Refuse(why)
	}
	return value
}

// RefusedValue stands around a variable that would reach the real system.
func RefusedValue[T any](value *T, why string) *T {
	Refuse(why)
	return value
}

// Fatal stands around a logger's function that would end the process.
func Fatal[F any](f F, name string) F {
	return instead(f, func(arguments []reflect.Value) {
		for _, one := range arguments {
			name += fmt.Sprint(" ", one)
		}
		Exit(name)
	})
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

// Replacement returns that function; nil if there is none.
func Replacement(key string) any {
	if replacement, ok := Live.replacements[key]; ok {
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
