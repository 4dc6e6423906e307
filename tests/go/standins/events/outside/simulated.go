//go:build scrutineer

package outside

import (
	"net"
	"syscall"
	"time"

	"scrutineer/sim"
)

const MapsAreRandom = false

func OwnHost() string {
	sim.SetAddresses(func(int) string { return "alpha:7000" })
	return "alpha"
}

func Signal(name string, _ syscall.Signal) {
	sim.SendSignal(name)
	time.Sleep(time.Millisecond)
}

func WithoutRoom(at int, f func()) {
	sim.SendFailure("write", at)
	f()
}

func Break(chan net.Conn) { sim.BreakConnections() }

func failNextDial() { sim.SendFailure("dial", 1) }
