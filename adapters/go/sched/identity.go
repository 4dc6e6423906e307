//go:build amd64 || arm64

package sched

// realGoroutine tells Go's own goroutines apart. Go's library can do so only by printing a stack,
// which takes a thousand times as long.
func realGoroutine() uintptr
