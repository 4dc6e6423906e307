// What a trace shows of a step: which goroutine ran, why, and which lines changed the node.

package sched

import (
	"path"
	"reflect"
	"runtime"
	"strings"
)

var (
	// Watching says whether the step is for a trace.
	Watching bool
	// AfterWrite runs outside after each write, while Watching. It says what the write has meant,
	// and which members of the view it has changed.
	AfterWrite func() (meaning string, changes []string)

	facts, sayings []string // of the current turn
	silentTurn     string   // the last turn that had a cause, and changed nothing
	lastRoots      string
)

// Watch begins the trail of a step.
func Watch() {
	Watching, facts, sayings, silentTurn = true, nil, nil, ""
}

// Unwatch returns the trail.
func Unwatch() []string {
	Watching = false
	if len(Live.Trail) == 0 && silentTurn != "" {
		Live.Trail = append(Live.Trail, silentTurn)
	}
	return append(Live.Trail, sayings...)
}

// Did adds something to the line of the running goroutine.
func Did(fact string) {
	if Watching && (len(facts) == 0 || facts[len(facts)-1] != fact) {
		facts = append(facts, fact)
	}
}

// DidHere is Did for what the running line has changed. It returns the fact with that line.
func DidHere(fact, changes string) string {
	noteDeed(fact, changes)
	line, _, _ := strings.Cut(linesText(usersLines(stack())), ",")
	fact += " (" + line + ")"
	Did(fact)
	return fact
}

// Enters is for a callback of the user's whose beginning changes the view.
func Enters(callback any, fact string) {
	if !Watching {
		return
	}
	f, deed := runtime.FuncForPC(reflect.ValueOf(callback).Pointer()), Deed{Text: fact, Quiet: true}
	Outside(func() { _, deed.Changes = AfterWrite() })
	Did(fact)
	if deed.File, deed.Line = f.FileLine(f.Entry()); packageOf(deed.File) != nil {
		Live.Deeds = append(Live.Deeds, deed)
	}
}

// drew is Did for a random number that a reader would not expect.
func drew(fact string) {
	fact = "draws " + fact + " (" + Caller() + ")"
	Did(fact)
	Explain(fact)
}

// Say adds a line after the line of the running goroutine.
func Say(line string) {
	if Watching {
		sayings = append(sayings, line)
		Explain(line)
	}
}

func endTurn(g *Goroutine) {
	who := g.name()
	if g.cause != "" {
		who += ", " + g.cause
	}
	if len(facts) > 0 {
		const lineMax = 480 // Scrutineer cuts a longer line
		line := who + ": " + facts[0]
		for _, fact := range facts[1:] {
			if len(line)+len(fact) > lineMax {
				Live.Trail, line = append(Live.Trail, line+";"), "then "+fact
			} else {
				line += "; " + fact
			}
		}
		Live.Trail = append(Live.Trail, line)
	} else if g.cause != "" || g.Serves != "" {
		silentTurn = who + ": changes no field"
	}
	Live.Trail = append(Live.Trail, sayings...)
	facts, sayings, g.cause = nil, nil, ""
}

// WillWrite comes before each assignment that Wrote or WroteCaptured follows.
func WillWrite() { lastRoots = rootsText() }

// Values has what an assignment has written.
type Values []any

// Wrote comes after each assignment to a field, an element or a global, while Watching. The trail
// shows it if the node has changed.
func Wrote(target string, values func() Values) { wrote(target, values, false) }

// WroteCaptured is for a variable that goroutines may share. The trail always shows that.
func WroteCaptured(target string, values func() Values) { wrote(target, values, true) }

func wrote(target string, values func() Values, isCaptured bool) {
	fact, meaning, hasChanged := "", "", false
	var changes []string
	Outside(func() {
		defer func() { _ = recover() }() // the node may be half built
		hasChanged = isCaptured || rootsText() != lastRoots
		var texts []string
		for _, value := range values() {
			d := &dumper{depthMax: 1}
			d.copied(reflect.ValueOf(value))
			texts = append(texts, plain(string(d.text)))
		}
		// The code resets a timer at most steps, and without ticks the time itself means nothing.
		if Tick > 0 || len(texts) > 1 || !strings.HasPrefix(texts[0], "now") {
			fact = target + " = " + strings.Join(texts, ", ")
		}
		if hasChanged {
			meaning, changes = AfterWrite()
		}
	})
	if fact != "" && hasChanged {
		Did(fact + " (" + Caller() + ")")
		noteDeed(fact, append(changes, ChangesState)...)
	} else if fact != "" {
		noteDeed(fact) // such as a field of a reply
	}
	if meaning != "" {
		sayings = append(sayings, meaning+" at "+linesText(usersLines(stack())))
	}
}

func plain(json string) string {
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

// Caller returns the innermost line of the user's code.
func Caller() string { return strings.SplitN(Callers(), ",", 2)[0] }

// Callers returns the innermost lines of the user's code: "node.go:57, called from vote.go:41".
func Callers() string { return linesText(stack()) }

// callersWithOwn adds the user's own line if the innermost ones are all inside a library.
func callersWithOwn() string {
	lines := stack()
	for k, one := range lines {
		if !isOwn(one.File) && one.File != AdapterFile {
			continue
		} else if k < linesMax {
			break
		}
		return linesText(lines) + ", below " + linesText(lines[k:k+1])
	}
	return linesText(lines)
}

// packageOf returns nil unless the file is rewritten.
func packageOf(file string) *Package {
	for i := range Packages {
		if path.Dir(file) == Packages[i].Folder {
			return &Packages[i]
		}
	}
	return nil
}

// innermostFrame returns the innermost call of rewritten code, or of a function with this prefix.
func innermostFrame(prefix string) runtime.Frame {
	counters := make([]uintptr, 64)
	frames := runtime.CallersFrames(counters[:runtime.Callers(2, counters)])
	for {
		frame, more := frames.Next()
		isNamed := prefix != "" && strings.HasPrefix(frame.Function, prefix)
		if !more || isNamed || packageOf(frame.File) != nil {
			return frame
		}
	}
}

// IsCalledBy says whether a function with this prefix stands between the user's code and here.
func IsCalledBy(prefix string) bool {
	return strings.HasPrefix(innermostFrame(prefix).Function, prefix)
}
