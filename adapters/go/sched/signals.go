package sched

import (
	"os"
	"syscall"

	"scrutineer/node"
)

// A signalSet has bit k set for the signal with the number k+1.
type signalSet uint64

type listener struct {
	channel chan<- os.Signal
	signals signalSet
}

// setOf takes the arguments of a function of os/signal, where no argument means all signals.
func setOf(list []os.Signal) (set signalSet) {
	if len(list) == 0 {
		return ^signalSet(0)
	}
	for _, one := range list {
		if number, ok := one.(syscall.Signal); ok && number > 0 {
			set |= 1 << (number - 1)
		}
	}
	return set
}

// Listen implements signal.Notify.
func Listen(c chan<- os.Signal, signals []os.Signal) {
	set := setOf(signals)
	live.ignored &^= set
	for i := range live.listeners {
		if live.listeners[i].channel == c {
			live.listeners[i].signals |= set
			return
		}
	}
	live.listeners = append(live.listeners, listener{c, set})
}

// Unlisten stops sending the signals to a channel, or to all channels if it is nil.
func Unlisten(c chan<- os.Signal, signals []os.Signal) {
	var rest []listener
	for _, one := range live.listeners {
		if c == nil || one.channel == c {
			one.signals &^= setOf(signals)
		}
		if one.signals != 0 {
			rest = append(rest, one)
		}
	}
	live.listeners = rest
}

// Ignore implements signal.Ignore.
func Ignore(signals []os.Signal) {
	Unlisten(nil, signals)
	live.ignored |= setOf(signals)
}

// IsIgnored implements signal.Ignored.
func IsIgnored(signal os.Signal) bool { return live.ignored&setOf([]os.Signal{signal}) != 0 }

// signalNames lists the signals that come from outside, and that a process can catch.
var signalNames = []struct {
	name   string
	number syscall.Signal
}{{"SIGHUP", syscall.SIGHUP}, {"SIGINT", syscall.SIGINT}, {"SIGQUIT", syscall.SIGQUIT},
	{"SIGABRT", syscall.SIGABRT}, {"SIGUSR1", syscall.SIGUSR1}, {"SIGUSR2", syscall.SIGUSR2},
	{"SIGALRM", syscall.SIGALRM}, {"SIGTERM", syscall.SIGTERM}, {"SIGCONT", syscall.SIGCONT},
	{"SIGTSTP", syscall.SIGTSTP}, {"SIGWINCH", syscall.SIGWINCH}, {"SIGPWR", syscall.SIGPWR}}

// AwaitedSignals returns the names of the signals that the code listens for.
func AwaitedSignals() (names []string) {
	var all signalSet
	for _, one := range live.listeners {
		all |= one.signals
	}
	for _, one := range signalNames {
		if all&(1<<(one.number-1)) != 0 {
			names = append(names, one.name)
		}
	}
	return names
}

// Raise sends the named signal to each channel that listens for it and has room.
func Raise(name string) {
	for _, known := range signalNames {
		for i := 0; known.name == name && i < len(live.listeners); i++ {
			one := live.listeners[i]
			if one.signals&(1<<(known.number-1)) == 0 {
				continue
			}
			node.Current.HasHadTrouble = true
			send := Out(one.channel)(known.number)
			if send.channel.isClosed {
				node.Current.Panic = "panic: send on closed channel, which still listens for " + name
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
