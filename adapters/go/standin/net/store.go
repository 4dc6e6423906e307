// This file has what only the connection of a whole client to its store needs.

package net

import (
	"context"
	"net"
	"reflect"
	"syscall"
	"time"

	"scrutineer/network"
	"scrutineer/program"
)

func (d dialer) connectToStore(ctx context.Context, address string) (*network.Stream, error) {
	return network.ConnectToStore(ctx, address, d.silenceMax())
}

// silenceMax returns how long keep-alive lets an idle connection be silent, or 0 if it is off.
func (d dialer) silenceMax() time.Duration {
	const usual = 15 * time.Second
	idle, interval, probes := d.KeepAlive, d.KeepAlive, time.Duration(0)
	// Go 1.23 has added this field, and has stopped taking KeepAlive for the interval.
	config := reflect.ValueOf(*d.Dialer).FieldByName("KeepAliveConfig")
	if config.IsValid() && config.FieldByName("Enable").Bool() {
		field := func(name string) time.Duration { return time.Duration(config.FieldByName(name).Int()) }
		idle, interval, probes = field("Idle"), field("Interval"), field("Count")
	} else if d.KeepAlive < 0 {
		return 0
	} else if config.IsValid() {
		interval = usual
	}
	idle, interval = chosen(idle, usual, 2*time.Hour), chosen(interval, usual, 75*time.Second)
	return idle + chosen(probes, 9, 9)*interval
}

// chosen applies Go's default for 0, and the default of Linux for a negative value.
func chosen(value, ofGo, ofLinux time.Duration) time.Duration {
	if value == 0 {
		return ofGo
	} else if value < 0 {
		return ofLinux
	}
	return value
}

// SyscallConn lets a pool probe an idle connection. The descriptor is the number of the socket, and
// only the stand-in of package syscall understands it.
func (c *TCPConn) SyscallConn() (syscall.RawConn, error) {
	if !program.Build.HasWholeClients || c.stream.Number() == 0 {
		return nil, c.failure("raw-control", syscall.EOPNOTSUPP)
	}
	return rawConn{c}, nil
}

type rawConn struct{ *TCPConn }

func (c rawConn) Control(f func(uintptr)) error {
	return c.Write(func(descriptor uintptr) bool { f(descriptor); return true })
}

func (c rawConn) Write(f func(uintptr) bool) error {
	if network.SocketToStore(c.stream.Number()) == nil {
		return c.failure("raw-write", net.ErrClosed)
	}
	f(uintptr(c.stream.Number()))
	return nil
}

func (c rawConn) Read(f func(uintptr) bool) error {
	err := c.reads.Check()
	for ; err == nil; err = c.stream.AwaitReadable() {
		if network.SocketToStore(c.stream.Number()) == nil {
			return c.failure("raw-read", net.ErrClosed)
		} else if f(uintptr(c.stream.Number())) {
			break
		}
	}
	return c.failure("raw-read", err)
}
