// This file keeps code that the rewriter has missed from opening files, pipes and sockets.
//
// A limit on open files would do. But a dial must get as far as its address, where Scrutineer sees
// it and refuses the code. Otherwise it would fail, and look like a server that is down.

package console

import (
	"reflect"
	"runtime"
	"syscall"
	"unsafe"
)

// Package syscall lacks the number of this call.
var seccompCalls = map[string]uintptr{"amd64": 317, "arm64": 277}

// WithoutSockets runs a function in which a dial fails with EMFILE, for a caller that then refuses
// the code with better advice than Scrutineer could give.
func WithoutSockets(run func()) {
	var usual syscall.Rlimit
	// If the limit stays, Scrutineer itself refuses the dial.
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &usual) == nil &&
		syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 3, Max: usual.Max}) == nil {
		defer syscall.Setrlimit(syscall.RLIMIT_NOFILE, &usual)
	}
	run()
}

// forbidFiles makes Go's calls that open a file or a pipe, or bind a socket, fail with EMFILE.
func forbidFiles() error {
	// Where Scrutineer watches, it answers this call before the kernel notices the wrong descriptor.
	_, _, errno := syscall.Syscall(syscall.SYS_CONNECT, ^uintptr(0), 0, 0)
	seccomp, isKnown := seccompCalls[runtime.GOARCH]
	if errno == syscall.EBADF || !isKnown {
		return syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 3, Max: 3})
	}
	const allow, fail, setFilter, forAllThreadsAtFullSpeed = 0x7fff0000, 0x50000, 1, 1 | 4
	const load, compare = syscall.BPF_LD | syscall.BPF_ABS, syscall.BPF_JMP | syscall.BPF_JEQ
	const numberOfCall, upperHalfOfCaller = 0, 12
	// The C library lies far from Go's code. It keeps its files, which it reads to look up a name.
	upperHalfOfGo := uint32(uint64(reflect.ValueOf(syscall.Syscall).Pointer()) >> 32)
	code := []syscall.SockFilter{{Code: load, K: upperHalfOfCaller},
		{Code: compare, Jt: 1, K: upperHalfOfGo}, {Code: syscall.BPF_RET, K: allow},
		{Code: load, K: numberOfCall}}
	for _, call := range []uint32{syscall.SYS_OPENAT, syscall.SYS_PIPE2, syscall.SYS_SOCKETPAIR,
		syscall.SYS_INOTIFY_INIT1, syscall.SYS_BIND} {
		code = append(code, syscall.SockFilter{Code: compare, Jf: 1, K: call},
			syscall.SockFilter{Code: syscall.BPF_RET, K: fail | uint32(syscall.EMFILE)})
	}
	code = append(code, syscall.SockFilter{Code: syscall.BPF_RET, K: allow})
	filter := syscall.SockFprog{Len: uint16(len(code)), Filter: &code[0]}
	if _, _, errno := syscall.Syscall(seccomp, setFilter, forAllThreadsAtFullSpeed,
		uintptr(unsafe.Pointer(&filter))); errno != 0 {
		return errno
	}
	return nil
}
