// An incarnation can end by itself in three ways: by an intended exit, by a bug, or by a refusal of
// something that the runtime does not simulate.

package sched

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"syscall"

	"scrutineer/console"
	"scrutineer/gap"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/trail"
)

// MainReturns is the first deferred call of the user's function main.
func MainReturns() {
	if !live.isEnding && me != loader && returnsFromMain() {
		exit("main returns ("+program.Caller()+")", true)
	}
}

// returnsFromMain rules out a panic and runtime.Goexit, which run deferred calls too, and a main
// that has called itself.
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

// ExitWith implements os.Exit.
func ExitWith(status int) {
	if status == 0 {
		exit("os.Exit(0) at "+program.Callers(), true)
	}
	Exit(fmt.Sprintf("os.Exit(%d)", status))
}

// Exit ends the incarnation as log.Fatal would.
func Exit(why string) {
	text := why + " at " + program.Callers()
	if gapBehind(why) == "" && (node.MayExit() || node.IsAllowedExit(text)) {
		exit(text, false)
	}
	stop(why, func(why string) { fail(why, true) })
}

var ofExits = &program.Site{Where: "the exit", Names: []string{"exit"}}

// exit offers a last preemption, because the other goroutines run until the process is gone.
func exit(text string, isSuccess bool) {
	if g := me; !node.IsOver() && g.isLateAtInnerLock() {
		Enter().At(ofExits, &text)
		g.preempt(g.name() + " is preempted before the process ends (" + program.Caller() + ")")
		Park(nil)
	}
	stop(text, func(text string) { node.Current.Exit, live.hasSucceeded = text, isSuccess })
}

// Abort reports a bug from which no code can recover, such as a fatal error of Go's runtime.
func Abort(why string) { stop(why, func(why string) { fail(why, false) }) }

// notePanic ends the incarnation. Call it from the deferred function that has recovered the panic.
//
// panic(err) is a common way to exit. A panic with a text is mostly an assertion, unless it quotes
// the error of a simulated failure.
func notePanic(cause any) {
	if _, isOurs := cause.(killed); isOurs || live.isEnding || node.IsOver() || refusesSlip(cause) {
		return
	}
	why := "panic: " + textOfPanic(cause)
	text := why + " at " + program.Callers()
	_, isOfRuntime := cause.(runtime.Error)
	_, isError := cause.(error)
	isExit := !isOfRuntime && (isError || node.QuotesFailure(why))
	isIntended := isExit && node.MayExit() || !isOfRuntime && node.IsAllowedExit(text)
	if isIntended && gapBehind(why) == "" {
		node.Current.Exit = text
	} else {
		fail(why, isExit)
	}
}

// refusesSlip ends the incarnation with a refusal if the panic is a slip in the adapter, such as a
// nil dereference. If all code is in the adapter, the slip is a finding.
func refusesSlip(cause any) bool {
	err, isOfRuntime := cause.(runtime.Error)
	if !isOfRuntime || gapBehind(err.Error()) != "" || !program.IsAdapterToBlame() {
		return false
	}
	BlameAdapter(err.Error())
	return true
}

// BlameAdapter refuses the code for a panic. Call it from the function that has recovered.
func BlameAdapter(what string) {
	node.MarkUnsupported("the adapter fails at " + program.Callers() + ": " + what)
}

// textOfPanic runs outside, because the value's Error or String method may take a lock.
func textOfPanic(cause any) (text string) {
	Outside(func() { text = fmt.Sprint(cause) })
	return text
}

// Survive reports a panic that a server has recovered. Call it from the deferred function.
func Survive(cause any) {
	if refusesSlip(cause) {
		return
	}
	Remark("a handler panics, and its server recovers: " + textOfPanic(cause) + " at " +
		program.Callers())
}

// Recovered wraps each call of recover. No goroutine may survive a restart, and no code may recover
// from a panic that only the simulation has caused.
func Recovered(cause any) any {
	switch cause.(type) {
	case killed:
		panic(cause)
	case *gap.Error, *runtime.TypeAssertionError, string:
		if message := fmt.Sprint(cause); gapBehind(message) != "" {
			Abort(message)
		}
	}
	return cause
}

func init() {
	gap.OnReach = func(why string) {
		if IsLoading() {
			Refuse(why)
		}
	}
}

// gapBehind returns a refusal if the simulation has caused a panic or an exit, and otherwise "".
// Two causes show only in the message, in the words of Go's runtime and of the operating system.
func gapBehind(message string) string {
	switch {
	case gap.Last() != nil:
		return gap.Last().Why
	case (strings.Contains(message, "interface conversion: net.") ||
		strings.Contains(message, "interface conversion: interface {} is net.")) &&
		(strings.Contains(message, ", not *net.") || strings.Contains(message, ": missing method ")):
		return "a listener or a connection has only the methods of its interface here; " +
			program.AdviceOnCaller()
	case strings.Contains(message, syscall.EMFILE.Error()):
		return "code that runs as it is has asked for a real file or socket (" + message +
			"); name its package with //scrutineer:rewrite, or use sim.Replace"
	}
	return ""
}

// fail records a bug, unless the simulation is to blame.
func fail(why string, mayBeIntended bool) {
	if refusal := gapBehind(why); refusal != "" {
		node.MarkUnsupported(program.RefusalHere(refusal))
		node.Current.Refusal.IsSearchOnly = node.HasSecondBuild && gap.Last() != nil
		return
	}
	trail.AddEventHere(why)
	node.Current.Panic = why + " at " + program.Callers()
	if line := program.Caller(); mayBeIntended && line != "" {
		node.Current.Advice =
			fmt.Sprintf("; if this exit is meant, call sim.MayExit(%q) before sim.Main", line)
	}
}

// Refuse ends the incarnation because the code needs something that we do not simulate. It adds the
// user's line to the message, and never returns.
func Refuse(what string) { RefuseIf(errors.New(what)) }

// RefuseSearch is like Refuse in a search. In a simulation it returns.
func RefuseSearch(what string) { RefuseIf(node.InSearch(what)) }

// RefuseIf is like Refuse, but returns if the error is nil.
func RefuseIf(err error) {
	if err != nil {
		RefuseWith(node.RefusalFor(err))
	}
}

// RefuseWith adds the user's line to the refusal, and never returns.
func RefuseWith(refusal *node.Refusal) {
	refusal.Text = program.RefusalHere(refusal.Text)
	if node.HasSecondBuild && refusal.Asks == nil && program.IsInPatch() {
		refusal.IsSearchOnly = true
	}
	stop(refusal.Text, func(string) { node.Current.Refusal = refusal })
}

// stop records the ending with `note`, unless there is one already. It never returns.
func stop(text string, note func(string)) {
	if me == loader {
		console.Fatal(text)
	}
	if !node.IsOver() && !live.isEnding {
		note(text)
	}
	if me == outside {
		panic(killed{})
	}
	for {
		Park(nil)
	}
}
