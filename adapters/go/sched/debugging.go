// The places and variables by which delve/seek.star finds the user's line for `replay --debug`.

package sched

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

var (
	isDebugged bool     // the step itself runs, and no trial or replay of it
	ownFiles   []string // the user's, without the adapter
	realFiles  []string // the same, with their links resolved
)

// Debug begins a request of the step that the user debugs. The caller defers the result.
func Debug(isLast bool) (end func()) {
	isDebugged, ownFiles, realFiles = true, nil, nil
	for _, one := range CoveredFiles {
		var file struct{ Path string }
		_ = json.Unmarshal([]byte(one.Description), &file) // the rewriter has marshalled it
		resolved, _ := filepath.EvalSymlinks(file.Path)    // a file that is gone has no blamed line
		ownFiles, realFiles = append(ownFiles, file.Path), append(realFiles, resolved)
	}
	stepBegins()
	return func() {
		// The view and the undo would run into the user's breakpoints again.
		if isDebugged = false; isLast {
			stepEnds()
			fmt.Fprintln(realStderr, "The step is over.", Live.Panic+Live.Exit+Live.Unsupported)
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
