// How a life ends by itself: by an exit that is meant, by a finding, or by a refusal.

package sched

import (
	"fmt"
	"runtime"
	"strings"
	"syscall"
)

// MeantExits has what the adapter has said by sim.MayExit.
var MeantExits struct {
	All   bool
	Texts []string
}

// HasStartMetFailure is set from a failed call of the store until the adapter has made its node. A
// service that cannot reach its store at the start usually ends, and is started again.
var HasStartMetFailure bool

func mayExit() bool { return Live.HasHadTrouble || HasStartMetFailure || MeantExits.All }

// IsOver says whether the life has ended by itself.
func (l *Life) IsOver() bool {
	return l.Panic != "" || l.Exit != "" || l.Unsupported != "" || Intrusion != ""
}

// MainReturns is deferred first in the function main of package main.
func MainReturns() {
	if !Live.isEnding && me != loader && returnsFromMain() {
		exit("main returns ("+Caller()+")", true)
	}
}

// A panic and runtime.Goexit run deferred calls too, and main may have called itself.
func returnsFromMain() bool {
	counters := make([]uintptr, 256)
	frames, mains := runtime.CallersFrames(counters[:runtime.Callers(3, counters)]), 0
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if strings.HasSuffix(frame.Function, ".__main") {
			mains++
		} else if frame.Function == "runtime.gopanic" || frame.Function == "runtime.Goexit" {
			return false
		}
	}
	return mains <= 1
}

// ExitWith is os.Exit.
func ExitWith(status int) {
	if status == 0 {
		exit("os.Exit(0) at "+Callers(), true)
	}
	Exit(fmt.Sprintf("os.Exit(%d)", status))
}

// Exit ends the life as a fatal line of a log would.
func Exit(why string) {
	text := why + " at " + Callers()
	if !isGap(why) && (mayExit() || isNamedAsMeant(text)) {
		exit(text, false)
	}
	stop(why, func(why string) { Live.fail(why, true) })
}

var ofExits = &Site{Where: "the exit", Names: []string{"exit"}}

// The other goroutines go on until the very end.
func exit(text string, isSuccess bool) {
	if g := me; !Live.IsOver() && g.takesFurtherDelay() {
		Enter().At(ofExits, &text)
		g.hold(g.name() + " is preempted before the process ends (" + Caller() + ")")
		Park(nil)
	}
	stop(text, func(text string) { Live.Exit, Live.hasSucceeded = text, isSuccess })
}

func isNamedAsMeant(text string) bool {
	for _, part := range MeantExits.Texts {
		if strings.Contains(text, part) {
			return true
		}
	}
	return false
}

// abort is a fatal error of Go's runtime.
func abort(why string) { stop(why, func(why string) { Live.fail(why, false) }) }

// notePanic ends the life. Call it from the deferred function that has recovered the panic.
//
// panic(err) is a way to exit. A panic with a text is mostly an assertion, unless it quotes the
// error of a failure.
func notePanic(cause any) {
	if _, isOurs := cause.(killed); isOurs || Live.isEnding || Live.IsOver() {
		return
	}
	why := "panic: " + textOfPanic(cause)
	text := why + " at " + Callers()
	_, isOfRuntime := cause.(runtime.Error)
	_, isError := cause.(error)
	isExit := !isOfRuntime && (isError || quotesFailure(why))
	if !isOfRuntime && !isGap(why) &&
		(isExit && mayExit() || isNamedAsMeant(text)) {
		Live.Exit = text
	} else {
		Live.fail(why, isExit)
	}
}

// The cause's own Error or String method may take a lock.
func textOfPanic(cause any) (text string) {
	Outside(func() { text = fmt.Sprint(cause) })
	return text
}

// Survive notes a panic that a server has recovered. Call it from the deferred function.
func Survive(cause any) {
	Remark("a handler panics, and its server recovers: " + textOfPanic(cause) + " at " + Callers())
}

// Recovered stands around each recover, so that no goroutine outlives its life, and no code
// recovers from a gap of the simulation.
func Recovered(cause any) any {
	if _, isOurs := cause.(killed); isOurs {
		panic(cause)
	} else if err, ok := cause.(*runtime.TypeAssertionError); ok && isGap(err.Error()) {
		abort(err.Error())
	} else if text, ok := cause.(string); ok && isGap(text) {
		abort(text)
	}
	return cause
}

func isGap(text string) bool { return gapIn(text) != "" }

// gapIn returns a refusal if the simulation has caused these last words.
func gapIn(text string) string {
	_, why, isUnplayed := strings.Cut(text, "(not played) ") // see rewriter/unplayed.go
	switch {
	case isUnplayed:
		return why
	case strings.Contains(text, "interface conversion: net.") &&
		(strings.Contains(text, ", not *net.") || strings.Contains(text, ": missing method ")):
		return "a listener or a connection has only the methods of its interface here; replace " +
			"this function with sim.Replace"
	case strings.Contains(text, syscall.EMFILE.Error()):
		return "code that runs as it is has asked for a real file or socket (" + text + "); name its " +
			"package with //scrutineer:rewrite, or use sim.Replace"
	}
	return ""
}

func (l *Life) fail(why string, mayBeMeant bool) {
	if gap := gapIn(why); gap != "" {
		l.Unsupported = callersWithOwn() + ": " + gap
		return
	}
	noteDeed(why)
	if l.Panic = why + " at " + Callers(); mayBeMeant && Caller() != "" {
		l.Advice = fmt.Sprintf("; if this exit is meant, call sim.MayExit(%q) before sim.Main", Caller())
	}
}

// Refuse ends the life because the code needs something that we do not simulate.
func Refuse(what string) {
	if where := callersWithOwn(); where != "" {
		what = where + ": " + what
	}
	stop(what, func(text string) { Live.Unsupported = text })
}

func stop(text string, note func(string)) {
	if me == loader {
		failToLoad(text)
	}
	if !Live.IsOver() && !Live.isEnding {
		note(text)
	}
	if me == outside {
		panic(killed{})
	}
	for {
		Park(nil)
	}
}
