// These functions read the stack of the running goroutine, to name the user's lines in messages.

package program

import (
	"encoding/json"
	"math/bits"
	"path"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"unsafe"

	"scrutineer/coverage"
)

// A Line is one call on a stack, in the form of the wire.
type Line struct {
	File     string `json:"file,omitempty"`
	Line     int    `json:"line,omitempty"`
	Function string `json:"function,omitempty"`
}

// Lines lists the calls of a stack, the innermost first.
type Lines []Line

const linesMax = 3

// String returns a text like "node.go:57, called from vote.go:41".
func (lines Lines) String() string {
	var texts []string
	for k := 0; k < len(lines) && k < linesMax; k++ {
		texts = append(texts, lines[k:].Innermost())
	}
	return strings.Join(texts, ", called from ")
}

// Innermost returns a text like "node.go:57", or "" if there are no lines.
func (lines Lines) Innermost() string {
	if len(lines) == 0 {
		return ""
	}
	return shortName(lines[0].File) + ":" + strconv.Itoa(lines[0].Line)
}

// stack returns the calls that have led to its caller, the innermost first.
func stack() *runtime.Frames {
	counters := make([]uintptr, 128)
	return runtime.CallersFrames(counters[:runtime.Callers(3, counters)])
}

func rewrittenLines() (lines Lines) {
	frames := stack()
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if packageOf(frame.File) == nil || strings.HasSuffix(frame.File, ".pb.go") {
			continue
		}
		_, function, _ := strings.Cut(path.Base(frame.Function), ".")
		if packageOf(frame.File).isOfLibrary() {
			function = strings.Replace(function, "real_", "", 1) // A patch has renamed the function.
		}
		// The rewriter wraps some statements in functions, which would repeat their line.
		if k := len(lines) - 1; k >= 0 && lines[k].File == frame.File && lines[k].Line == frame.Line {
			lines = lines[:k]
		}
		lines = append(lines, Line{frame.File, frame.Line, strings.TrimPrefix(function, "__")})
	}
	return lines
}

// UsersLines returns the calls in the user's own files. If there are none, it falls back to the
// calls in libraries, and then to the calls in the adapter.
func UsersLines() Lines {
	all := rewrittenLines()
	var own, ofLibraries Lines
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

// IsBelowOwnLine reports whether the stack has a call in the user's own files.
func IsBelowOwnLine() bool {
	lines := UsersLines()
	return len(lines) > 0 && isOwn(lines[0].File)
}

// IsInCallOfOwnLine reports whether a dependency runs, which the user's own code has called.
func IsInCallOfOwnLine() bool {
	lines := rewrittenLines()
	for k, one := range lines {
		if isOwn(one.File) {
			return k > 0 && lines[0].File != AdapterFile
		}
	}
	return false
}

// IsInPatch reports whether the user's code has come here through a patched client.
func IsInPatch() bool {
	frames := stack()
	for more := true; more; {
		var frame runtime.Frame
		if frame, more = frames.Next(); strings.Contains(frame.File, "/scrutineer/clients/") ||
			strings.HasPrefix(path.Base(frame.File), "zz_scrutineer_") {
			return true
		} else if packageOf(frame.File) != nil && (isOwn(frame.File) || frame.File == AdapterFile) {
			break
		}
	}
	return false
}

// Resolving a stack is slow, and the same few stacks recur.
var linesOfStacks = map[[20]uintptr]string{}

// UsersLine returns the innermost of UsersLines, and is fast enough for every step.
func UsersLine() string {
	var counters [20]uintptr
	runtime.Callers(4, counters[:])
	line, isKnown := linesOfStacks[counters]
	if !isKnown {
		line = UsersLines().Innermost()
		linesOfStacks[counters] = line
	}
	return line
}

// Caller returns the innermost line of rewritten code.
func Caller() string { return rewrittenLines().Innermost() }

// Callers returns the innermost few lines of rewritten code.
func Callers() string { return rewrittenLines().String() }

// CallersWithOwn is like Callers, but adds the user's own line if all others are inside a library.
func CallersWithOwn() string {
	lines := rewrittenLines()
	for k, one := range lines {
		if !isOwn(one.File) && one.File != AdapterFile {
			continue
		} else if k < linesMax {
			break
		}
		return lines.String() + ", below " + lines[k:].Innermost()
	}
	return lines.String()
}

// FirstLineOf returns the line at which a function begins.
func FirstLineOf(function any) (first Line, isRewritten bool) {
	f := runtime.FuncForPC(reflect.ValueOf(function).Pointer())
	first.File, first.Line = f.FileLine(f.Entry())
	return first, packageOf(first.File) != nil
}

func isOwn(file string) bool {
	key, _ := json.Marshal(shortName(file)) // A string always marshals.
	for _, one := range coverage.Files {
		if one.Key == string(key) {
			return true
		}
	}
	return false
}

func shortName(file string) string { return packageOf(file).ShortFolder + path.Base(file) }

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
	frames := stack()
	for {
		frame, more := frames.Next()
		isNamed := prefix != "" && strings.HasPrefix(frame.Function, prefix)
		if !more || isNamed || packageOf(frame.File) != nil {
			return frame
		}
	}
}

// IsCalledBy reports whether the user's code has come here through a function with this prefix.
func IsCalledBy(prefix string) bool {
	return strings.HasPrefix(innermostFrame(prefix).Function, prefix)
}

// IsCalledByAdapter reports whether the innermost line of rewritten code is in the adapter.
func IsCalledByAdapter() bool { return innermostFrame("").File == AdapterFile }

// IsCalledBack reports whether a panic or a package that is not rewritten lies between two calls of
// rewritten code, as in the callback of sort.Slice. An HTTP router does not count, because it only
// passes a request on.
func IsCalledBack() bool {
	var counters [128]uintptr
	count := runtime.Callers(2, counters[:])
	key := unsafe.Slice((*byte)(unsafe.Pointer(&counters)), count*bits.UintSize/8)
	is, isKnown := calledBackStacks[string(key)]
	if !isKnown {
		is = hasCallback(append([]uintptr(nil), counters[:count]...))
		calledBackStacks[string(key)] = is
	}
	return is
}

var calledBackStacks = map[string]bool{}

func hasCallback(counters []uintptr) bool {
	frames := runtime.CallersFrames(counters)
	hasForeign := false
	for more := true; more; {
		var frame runtime.Frame
		if frame, more = frames.Next(); packageOf(frame.File) == nil {
			name := frame.Function
			hasForeign = hasForeign || !strings.HasPrefix(name, "scrutineer/") &&
				!strings.HasSuffix(name, ".ServeHTTP") && name != "runtime.deferreturn"
		} else if hasForeign {
			return true
		}
	}
	return false
}

type callerKind int

const (
	otherCaller callerKind = iota + 1
	loggerCaller
	userCaller
)

var callerKinds = map[uintptr]callerKind{}

// IsLogging reports whether the present call comes from a logger rather than from the user's code.
func IsLogging() bool {
	var counters [32]uintptr
	for _, counter := range counters[:runtime.Callers(2, counters[:])] {
		if callerKinds[counter] == 0 {
			callerKinds[counter] = kindAt(counter)
		}
		if kind := callerKinds[counter]; kind != otherCaller {
			return kind == loggerCaller
		}
	}
	return false
}

func importPathOf(frame runtime.Frame) string {
	name, _, _ := strings.Cut(frame.Function, "[")
	last := strings.LastIndexByte(name, '/') + 1
	base, _, _ := strings.Cut(name[last:], ".")
	return strings.ReplaceAll(name[:last]+base, "%2e", ".")
}

func kindAt(counter uintptr) callerKind {
	frame, _ := runtime.CallersFrames([]uintptr{counter}).Next()
	if path := importPathOf(frame); IsLogger(path) {
		return loggerCaller
	} else if path == "main" || IsRewritten(path) {
		return userCaller
	}
	return otherCaller
}
