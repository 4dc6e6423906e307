// The lines of the user's code at which a step has done something. A report shows their source.

package sched

import (
	"encoding/json"
	"path"
	"runtime"
	"strconv"
	"strings"
)

// A SourceLine is one call of a stack.
type SourceLine struct {
	File     string `json:"file,omitempty"`
	Line     int    `json:"line,omitempty"`
	Function string `json:"function,omitempty"`
}

// A Deed is a note with a place, as the wire has it.
type Deed struct {
	Text string `json:"text"`
	SourceLine
	Callers []SourceLine `json:"callers,omitempty"`
	Changes []string     `json:"changes,omitempty"`
	Quiet   bool         `json:"quiet"` // the trail has the text already
	Why     bool         `json:"why,omitempty"`
}

// What a Deed may change beside the members of the view.
const (
	ChangesState   = "(state)"
	ChangesDisk    = "(disk)"
	ChangesNetwork = "(network)"
)

// DeedHere returns a Deed of the running code.
func DeedHere(text string, changes ...string) Deed {
	deed := Deed{Text: text, Changes: changes, Quiet: true}
	if lines := usersLines(stack()); len(lines) > 0 {
		deed.SourceLine, deed.Callers = lines[0], lines[1:]
	}
	return deed
}

func noteDeed(text string, changes ...string) {
	if deed := DeedHere(text, changes...); deed.File != "" {
		Live.Deeds = append(Live.Deeds, deed)
	}
}

// Explain notes what is unusual about a step, such as a delay. A finding lists it among its reasons.
func Explain(text string) {
	deed := DeedHere(text, ChangesState)
	deed.Why = true
	Live.Deeds = append(Live.Deeds, deed)
}

// noteDeedAt is for a goroutine that does not run, whose stack we cannot read.
func noteDeedAt(where, text string) {
	file, number, _ := strings.Cut(where, ":")
	folder, name := path.Split(file)
	line, err := strconv.Atoi(number)
	for _, p := range Packages {
		if p.ShortFolder == folder && err == nil {
			place := SourceLine{File: path.Join(p.Folder, name), Line: line}
			Live.Deeds = append(Live.Deeds, Deed{Text: text, SourceLine: place, Quiet: true})
		}
	}
}

// stack returns the calls of rewritten code, the innermost first.
func stack() (lines []SourceLine) {
	counters := make([]uintptr, 64)
	frames := runtime.CallersFrames(counters[:runtime.Callers(2, counters)])
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if packageOf(frame.File) == nil || strings.HasSuffix(frame.File, ".pb.go") {
			continue
		}
		_, function, _ := strings.Cut(path.Base(frame.Function), ".")
		// The rewriter wraps some statements in functions, which the user does not know.
		if k := len(lines) - 1; k >= 0 && lines[k].File == frame.File && lines[k].Line == frame.Line {
			lines = lines[:k]
		}
		lines = append(lines, SourceLine{frame.File, frame.Line, strings.TrimPrefix(function, "__")})
	}
	return lines
}

// usersLines drops the calls of libraries and of the adapter, unless the stack has no others.
func usersLines(all []SourceLine) []SourceLine {
	var own, ofLibraries []SourceLine
	for _, one := range all {
		if isOwn(one.File) {
			own = append(own, one)
		} else if one.File != AdapterFile {
			ofLibraries = append(ofLibraries, one)
		}
	}
	if own != nil {
		return own
	} else if ofLibraries != nil {
		return ofLibraries
	}
	return all
}

func isOwn(file string) bool {
	key, _ := json.Marshal(shortName(file)) // a text cannot fail
	for _, one := range CoveredFiles {
		if one.Key == string(key) {
			return true
		}
	}
	return false
}

func shortName(file string) string { return packageOf(file).ShortFolder + path.Base(file) }

const linesMax = 3

// linesText returns "node.go:57, called from vote.go:41".
func linesText(lines []SourceLine) string {
	var texts []string
	for k := 0; k < len(lines) && k < linesMax; k++ {
		texts = append(texts, shortName(lines[k].File)+":"+strconv.Itoa(lines[k].Line))
	}
	return strings.Join(texts, ", called from ")
}
