//go:build amd64 || arm64

package sched

// realGoroutine identifies the real goroutine that calls it. Go's library can do that only by
// printing a stack, which takes a thousand times as long.
func realGoroutine() uintptr
