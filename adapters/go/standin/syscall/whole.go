// Package syscall reads from the descriptors of SyscallConn, which never block.
package syscall

import (
	"errors"
	"io"
	"syscall"

	"scrutineer/network"
	"scrutineer/sched"
)

func Read(descriptor int, into []byte) (int, error) {
	count, _, err := Recvfrom(descriptor, into, 0)
	return count, err
}

func Recvfrom(descriptor int, into []byte, flags int) (int, syscall.Sockaddr, error) {
	s := network.SocketToStore(descriptor)
	if s == nil {
		sched.Refuse("package syscall can read only from a connection to the store; put another " +
			"function in its place with sim.Replace")
	} else if !s.IsReadable() {
		return -1, nil, syscall.EAGAIN
	}
	read := s.Read
	if flags&syscall.MSG_PEEK != 0 {
		read = s.Peek
	}
	count, err := read(into)
	if err == nil || err == io.EOF {
		return count, nil, nil
	}
	errno := syscall.EAGAIN
	errors.As(err, &errno)
	return -1, nil, errno
}
