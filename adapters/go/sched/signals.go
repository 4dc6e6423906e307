// Who listens for which signal.

package sched

import (
	"os"
	"reflect"
	"strconv"
	"syscall"
)

// Signals is a set of them: bit k stands for the signal with the number k+1.
type Signals uint64

// AllSignals is what a call without any signal means.
const AllSignals = ^Signals(0)

type listener struct {
	channel chan<- os.Signal
	signals Signals
}

// SignalsOf takes the arguments of a function of os/signal.
func SignalsOf(list []os.Signal) (set Signals) {
	if len(list) == 0 {
		return AllSignals
	}
	for _, one := range list {
		if number, ok := one.(syscall.Signal); ok && number > 0 {
			set |= 1 << (number - 1)
		}
	}
	return set
}

// Listen adds to the signals that the channel gets.
func Listen(c chan<- os.Signal, set Signals) {
	Live.Ignored &^= set
	for i := range Live.listeners {
		if Live.listeners[i].channel == c {
			Live.listeners[i].signals |= set
			return
		}
	}
	Live.listeners = append(Live.listeners, listener{c, set})
}

// Unlisten takes signals from a channel, or from all channels if it is nil.
func Unlisten(c chan<- os.Signal, set Signals) {
	var rest []listener
	for _, one := range Live.listeners {
		if c == nil || one.channel == c {
			one.signals &^= set
		}
		if one.signals != 0 {
			rest = append(rest, one)
		}
	}
	Live.listeners = rest
}

// Those that come from outside, and that a process can catch.
var signalNames = []struct {
	name   string
	number syscall.Signal
}{{"SIGHUP", syscall.SIGHUP}, {"SIGINT", syscall.SIGINT}, {"SIGQUIT", syscall.SIGQUIT},
	{"SIGABRT", syscall.SIGABRT}, {"SIGUSR1", syscall.SIGUSR1}, {"SIGUSR2", syscall.SIGUSR2},
	{"SIGALRM", syscall.SIGALRM}, {"SIGTERM", syscall.SIGTERM}, {"SIGCONT", syscall.SIGCONT},
	{"SIGTSTP", syscall.SIGTSTP}, {"SIGWINCH", syscall.SIGWINCH}, {"SIGPWR", syscall.SIGPWR}}

// AwaitedSignals returns the names of those that the code listens for.
func AwaitedSignals() (names []string) {
	var all Signals
	for _, one := range Live.listeners {
		all |= one.signals
	}
	for _, one := range signalNames {
		if all&(1<<(one.number-1)) != 0 {
			names = append(names, one.name)
		}
	}
	return names
}

// Raise sends the signal with this name to each channel that listens for it, and has room.
func Raise(name string) {
	for _, known := range signalNames {
		for i := 0; known.name == name && i < len(Live.listeners); i++ {
			one := Live.listeners[i]
			if one.signals&(1<<(known.number-1)) == 0 {
				continue
			}
			Live.HasHadTrouble = true
			send := Out(one.channel)(known.number)
			if send.channel.isClosed {
				Live.Panic = "panic: send on closed channel, which still listens for " + name
				return
			}
			g := send.channel.waiter(false)
			if send.isReady() {
				send.take()
			}
			if g != nil {
				g.cause = "woken by " + name
			}
		}
	}
}

// A goroutine that waits for one of these channels is then not dead.
func (d *dumper) listeners() {
	if Live.listeners != nil {
		d.put(`"(signals)":[`)
		for _, one := range Live.listeners {
			d.put(`"` + strconv.FormatUint(uint64(one.signals), 16) + `x",`)
			d.value(reflect.ValueOf(one.channel))
			d.put(",")
		}
		d.close("],")
	}
	if Live.Ignored != 0 {
		d.note("(ignored signals)", strconv.FormatUint(uint64(Live.Ignored), 16)+"x")
	}
}
