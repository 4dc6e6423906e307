// For `replay --debug`, delve/seek.star sets breakpoints on the empty functions in this file, and
// reads its variables.

package sched

import (
	"encoding/json"
	"os"
	"path/filepath"

	"scrutineer/console"
	"scrutineer/coverage"
	"scrutineer/node"
	"scrutineer/program"
)

var (
	isDebugged  bool     // The debugged step itself is running, and not a trial or a replay of it.
	ownFiles    []string // The list has the user's files, but not the adapter.
	realFiles   []string // The list repeats ownFiles with symbolic links resolved.
	adapterFile string
)

// Debug is called before each request of the debugged step. The caller defers the result.
func Debug(isLast bool) (end func()) {
	isDebugged, ownFiles, realFiles, adapterFile = true, nil, nil, program.AdapterFile
	for _, one := range coverage.Files {
		var file struct{ Path string }
		_ = json.Unmarshal([]byte(one.Description), &file) // The rewriter writes only valid JSON.
		resolved, _ := filepath.EvalSymlinks(file.Path)    // A missing file has no line to stop at.
		ownFiles, realFiles = append(ownFiles, file.Path), append(realFiles, resolved)
	}
	stepBegins()
	return func() {
		// The process ends here, because the view and the undo would hit the user's breakpoints.
		if isDebugged = false; isLast {
			stepEnds()
			console.Println("The step is over.", node.Ending())
			os.Exit(0)
		}
	}
}

//go:noinline
func stepBegins() {}

//go:noinline
func waitEnds() {}

//go:noinline
func stepEnds() {}
