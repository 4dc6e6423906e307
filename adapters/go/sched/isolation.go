//go:build scrutineer

// The rewriter sets this tag in each of its builds. `go test` does not, because a test has to print
// its results and to open files. Every rewritten package imports sched, so this runs before them.

package sched

import (
	_ "net" // This import fixes when Go initialises our package; see program.Packages.

	"scrutineer/console"
)

func init() { console.Isolate() }
