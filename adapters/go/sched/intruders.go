// A dependency that runs as it is may start real goroutines. If one of them entered rewritten code,
// it would run beside the scheduler, at any time.

package sched

import (
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
)

var (
	// Intrusion says which goroutine has done so. No later answer of this process can be trusted.
	Intrusion string

	ownGoroutines = map[uintptr]bool{realGoroutine(): true}
	lastGoroutine uintptr
)

// Admit begins each rewritten function.
func Admit() {
	if g := realGoroutine(); g != lastGoroutine {
		admit(g)
	}
}

var creator = regexp.MustCompile(`created by ((?:\S*/)?[^./\s]+)\.`)

func admit(g uintptr) {
	if ownGoroutines[g] {
		lastGoroutine = g
		return
	}
	path := "PACKAGE"
	if match := creator.FindSubmatch(debug.Stack()); match != nil && string(match[1]) != "time" {
		path = string(match[1])
	}
	Intrusion = fmt.Sprintf("%s: a dependency that runs as it is enters this code from a goroutine "+
		"of its own; add //scrutineer:rewrite %s to the adapter", Callers(), path)
	// Our running goroutine may be waiting for this one, and would then never yield.
	for {
		yielded <- struct{}{}
	}
}

// The intruder shows in the step that has started it, unless it waits for the real clock.
func letIntrudersRun() {
	if Build.Foreign != "" {
		runtime.Gosched()
		runtime.Gosched()
	}
}
