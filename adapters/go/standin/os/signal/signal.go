// Package signal lets the search send the signals that the code listens for.
package signal

import (
	"context"
	"os"

	"scrutineer/program"
	"scrutineer/sched"
	contexts "scrutineer/standin/context"
	"scrutineer/state"
)

func Notify(c chan<- os.Signal, signals ...os.Signal) {
	if c == nil {
		panic("os/signal: Notify using nil channel")
	}
	sched.Listen(c, signals)
}

func Stop(c chan<- os.Signal) {
	if c != nil {
		sched.Unlisten(c, nil)
	}
}

func Reset(signals ...os.Signal) { sched.Unlisten(nil, signals) }

func Ignore(signals ...os.Signal) { sched.Ignore(signals) }
func Ignored(one os.Signal) bool  { return sched.IsIgnored(one) }

// received is the cause of a context that a signal has ended, since Go 1.26.
type received string

func (r received) Error() string     { return string(r) + " signal received" }
func (received) Is(other error) bool { return other == context.Canceled }

var site = &program.Site{Where: "signal.NotifyContext", Names: []string{"context", "signals"}}

func NotifyContext(parent context.Context, signals ...os.Signal,
) (context.Context, context.CancelFunc) {
	ctx, cancel := contexts.WithCancelCause(parent)
	c := make(chan os.Signal, 1)
	Notify(c, signals...)
	sched.Spawn(site, func() {
		frame := sched.Enter()
		defer frame.Leave()
		frame.At(site, &ctx, &c)
		signal := sched.In[os.Signal](c)
		if sched.Select(signal.Case, sched.In(ctx.Done()).Case) > 0 {
			return
		} else if program.Build.Toolchain >= 26 {
			cancel(received(signal.Value().String()))
		}
		cancel(nil)
	})
	return ctx, state.Closure(func() {
		cancel(nil)
		Stop(c)
	}, site, &ctx, &c)
}
