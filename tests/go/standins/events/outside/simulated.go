//go:build scrutineer

package outside

import (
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

func failNextDial() { sim.SendFailure("dial", 1) }
