//go:build !scrutineer

// Package outside brings about what comes from outside a process: really, or as the search does.
package outside

import (
	"net"
	"os"
	"syscall"
	"time"
)

// MapsAreRandom says whether the order of a map is left to chance.
const MapsAreRandom = true

// OwnHost returns a name of the machine that the program runs on.
func OwnHost() string { return "localhost" }

// Signal returns when the signal has arrived.
func Signal(_ string, number syscall.Signal) {
	_ = syscall.Kill(os.Getpid(), number)
	time.Sleep(100 * time.Millisecond)
}

// WithoutRoom runs f while no file can grow. Its first write is its change number `at` of the disk.
func WithoutRoom(at int, f func()) {
	var usual syscall.Rlimit
	_ = syscall.Getrlimit(syscall.RLIMIT_FSIZE, &usual)
	_ = syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Max: usual.Max})
	defer func() { _ = syscall.Setrlimit(syscall.RLIMIT_FSIZE, &usual) }()
	f()
}

// Break closes the next connection, and returns when its client has noticed.
func Break(accepted chan net.Conn) {
	_ = (<-accepted).Close()
	time.Sleep(300 * time.Millisecond)
}

func failNextDial() {}
