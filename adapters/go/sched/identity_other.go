//go:build !amd64 && !arm64

package sched

import (
	"fmt"
	"runtime"
)

func realGoroutine() (number uintptr) {
	head := make([]byte, 40)
	_, _ = fmt.Sscanf(string(head[:runtime.Stack(head, false)]), "goroutine %d", &number)
	return number
}
