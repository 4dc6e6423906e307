// A simulation sends one request at a time, so the node waits after each answer. If Go knows of
// that wait, it hands the processor to another thread and back, which can take longer than the
// step. No other goroutine has work then, so these system calls bypass Go's scheduler.

package server

import (
	"io"
	"os"
	"syscall"
	"unsafe"
)

type pipes struct {
	input  io.Reader
	output io.Writer
	server *server
}

// transfer returns how many bytes it has moved. It leaves all errors to the ordinary call.
func (p pipes) transfer(call uintptr, stream any, data []byte) int {
	file, isFile := stream.(*os.File)
	if !isFile || !p.server.isSimulation || len(data) == 0 {
		return 0
	}
	count, _, failure := syscall.RawSyscall(call, file.Fd(), uintptr(unsafe.Pointer(&data[0])),
		uintptr(len(data)))
	if failure != 0 {
		return 0
	}
	return int(count)
}

func (p pipes) Read(data []byte) (int, error) {
	if count := p.transfer(syscall.SYS_READ, p.input, data); count > 0 {
		return count, nil
	}
	return p.input.Read(data)
}

func (p pipes) Write(data []byte) (int, error) {
	count := p.transfer(syscall.SYS_WRITE, p.output, data)
	if count == len(data) {
		return count, nil
	}
	rest, err := p.output.Write(data[count:])
	return count + rest, err
}
