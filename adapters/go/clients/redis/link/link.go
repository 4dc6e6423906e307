// Package link takes the place of go-redis's connections. It times out and repeats a command as
// go-redis does, since a repeated SET NX finds its own key.
package link

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
	"time"

	"scrutineer/clients/redis/store"
	"scrutineer/sched"
	"scrutineer/sim"
	timed "scrutineer/standin/context"
)

// Heeds says what of its context ends a call that is under way.
type Heeds int

const (
	HeedsNothing Heeds = iota
	HeedsDeadline
	NamesDeadline // the same, but the error is a deadlineError
	HeedsAll
)

// A Pool stands for the connections of one client.
type Pool struct {
	Closed error // what each call returns after Close
}

// An Exchange is one command, pipeline or transaction, with the options of its client.
type Exchange struct {
	Context                         context.Context
	Pool                            *Pool
	Session                         *Session // nil outside Watch
	Server                          string
	Heeds                           Heeds
	Retries                         int
	Timeout, MinBackoff, MaxBackoff time.Duration
	// FailsWithFirst says that go-redis takes an error of the first command for that of the attempt.
	// The caller's line decides this, so the state need not have it.
	FailsWithFirst bool `state:"-"`

	calls   []store.Call
	attempt int
	values  []json.RawMessage // of this attempt
}

var (
	exchanges  = &sched.Site{Where: "go-redis", Names: []string{"exchange"}}
	errTimeout = &net.OpError{Op: "read", Net: "tcp", Err: os.ErrDeadlineExceeded}
	errRefused = &net.OpError{Op: "dial", Net: "tcp",
		Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
)

// To errors.Is, a deadlineError is both the timeout and the end of the context. It equals neither.
type deadlineError struct {
	*net.OpError
	end error
}

func (d deadlineError) Error() string     { return fmt.Sprint(d.end, ": ", d.OpError) }
func (d deadlineError) Is(err error) bool { return err == d.end }
func (d deadlineError) Unwrap() error     { return d.OpError }

// Run returns the replies in RESP; none if a watch has stopped the transaction.
func (e *Exchange) Run(commands []store.Command, isAtomic bool) (replies []string, err error) {
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(exchanges, e)
	if e.prepare(commands, isAtomic); isAtomic || e.Session != nil {
		e.Retries = 0
	}
	for err = e.try(); (err == sim.ErrLost || err == errTimeout) && e.attempt < e.Retries; {
		e.attempt++
		e.backOff()
		err = e.try()
	}
	if err == sim.ErrLost { // code may treat a net.Error otherwise
		err = []error{io.EOF, errRefused}[sched.AnyCase("the error EOF", "a refused connection")]
		if e.Session != nil {
			e.Session.broken = err
		}
	}
	if err != nil {
		return nil, err
	} else if isAtomic {
		return store.EachToRESP(e.values[0]), nil
	}
	for _, value := range e.values {
		replies = append(replies, store.ToRESP(value))
	}
	return replies, nil
}

func (e *Exchange) try() error {
	if e.Pool.Closed != nil {
		return e.Pool.Closed
	} else if s := e.Session; s != nil && s.broken != nil {
		return s.broken
	} else if e.Context.Err() != nil && (!s.hasConnection() || e.Heeds == HeedsAll) {
		return e.Context.Err() // the pool looks at the context
	}
	ctx, cancel, isDeadline := e.limited()
	defer cancel()
	for len(e.values) < len(e.calls) {
		value, err := e.ask(ctx, e.calls[len(e.values)])
		if err == sim.ErrLost {
			value, err = e.afterFailure()
		}
		if err == Aborted {
			return err
		} else if err != nil {
			e.values = nil
			return e.failure(err, isDeadline)
		}
		e.values = append(e.values, value)
	}
	return nil
}

// limited returns the context of one attempt, and whether it ends at the caller's deadline.
func (e *Exchange) limited() (_ context.Context, cancel func(), isDeadline bool) {
	ctx, limit := context.Background(), time.Duration(0)
	if e.Timeout > 0 {
		limit = RoundedUp("go-redis's ReadTimeout", e.Timeout)
	}
	if e.Heeds == HeedsAll {
		ctx = e.Context
	} else if deadline, hasOne := e.Context.Deadline(); hasOne && e.Heeds != HeedsNothing {
		if left := deadline.Sub(sched.Now()); left <= 0 { // its timer is due
			ctx, limit, isDeadline = e.Context, 0, true
		} else if limit == 0 || left <= limit {
			limit, isDeadline = left, true
		}
	}
	if limit == 0 {
		return ctx, func() {}, isDeadline
	}
	ctx, cancel = timed.WithTimeout(ctx, limit)
	return ctx, cancel, isDeadline
}

func (e *Exchange) failure(err error, isDeadline bool) error {
	if err != sim.ErrLost && (e.Heeds != HeedsAll || e.Context.Err() == nil) {
		if err = errTimeout; isDeadline { // both timers are one moment
			sleep(e.Context)
		}
		if isDeadline && e.Heeds == NamesDeadline {
			err = deadlineError{errTimeout, e.Context.Err()}
		}
	}
	if e.Session != nil {
		e.Session.broken = err
	}
	return err
}

var sleeps = &sched.Site{Where: "a wait of go-redis", Names: []string{"context"}}

func sleep(until context.Context) {
	frame := sched.Enter()
	defer frame.Leave()
	if frame.At(sleeps, &until); until.Err() == nil {
		sched.ParkUntil(until.Done())
	}
}

func (e *Exchange) backOff() {
	least, most := e.MinBackoff, e.MaxBackoff
	if least > most {
		least = most
	} else if least < (most-least)>>e.attempt {
		most = least + least<<e.attempt
	}
	if least > 0 && most >= sched.Tick && e.Context.Err() == nil {
		ctx, cancel := timed.WithTimeout(e.Context, AnyWait(least, most))
		defer cancel()
		sleep(ctx)
	}
}
