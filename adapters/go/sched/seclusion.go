//go:build scrutineer

// The rewriter sets this tag in each of its builds. `go test` does not, since a test has to print
// its results and to open files.

package sched

func init() { seclude() }
