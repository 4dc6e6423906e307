// Package link replaces the connections of go-redis. It imitates the client's timeouts and retries,
// because these matter: a repeated SET NX finds the key that its first attempt has set.
package link

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
	"time"

	"scrutineer/datastore"
	"scrutineer/program"
	"scrutineer/random"
	"scrutineer/sched"
	"scrutineer/sim"
	timed "scrutineer/standin/context"
)

// Heeds says whether the deadline or the cancellation of a context ends a call that is under way.
type Heeds int

const (
	HeedsNothing Heeds = iota
	HeedsDeadline
	NamesDeadline // NamesDeadline acts like HeedsDeadline, but fails with a deadlineError.
	HeedsAll
)

// A Pool represents the connections of one client.
type Pool struct {
	Closed error // Each call returns this error after Close.
}

// An Exchange is one command, pipeline or transaction, with the options of its client.
type Exchange struct {
	Context                         context.Context
	Pool                            *Pool
	Session                         *Session // Only calls inside Watch have a session.
	Target                          Target
	Heeds                           Heeds
	Retries                         int
	Timeout, MinBackoff, MaxBackoff time.Duration
	// FailsWithFirst says that an error of the first command fails the whole attempt. It follows from
	// the caller's line, so the state can omit it.
	FailsWithFirst bool `state:"-"`

	calls   []call
	attempt int
	values  []string // The current attempt has received these replies.
}

var (
	exchanges  = &program.Site{Where: "go-redis", Names: []string{"exchange"}}
	errTimeout = &net.OpError{Op: "read", Net: "tcp", Err: os.ErrDeadlineExceeded}
	errRefused = &net.OpError{Op: "dial", Net: "tcp",
		Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
)

// For errors.Is, a deadlineError is both the timeout and the context's error. For ==, it is
// neither.
type deadlineError struct {
	*net.OpError
	end error
}

func (d deadlineError) Error() string     { return fmt.Sprint(d.end, ": ", d.OpError) }
func (d deadlineError) Is(err error) bool { return err == d.end }
func (d deadlineError) Unwrap() error     { return d.OpError }

// Run returns the replies in RESP. A transaction has only the reply to its EXEC.
func (e *Exchange) Run(commands []Command, isAtomic bool) (replies string, err error) {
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
	if err == sim.ErrLost { // Code may treat a net.Error differently from EOF.
		err = []error{io.EOF, errRefused}[random.AnyCase("the error EOF", "a refused connection")]
		if e.Session != nil {
			e.Session.broken = err
		}
	}
	if err != nil {
		return "", err
	}
	for _, value := range e.values {
		replies += unescaped(value)
	}
	return replies, nil
}

func (e *Exchange) try() error {
	if e.Pool.Closed != nil {
		return e.Pool.Closed
	} else if s := e.Session; s != nil && s.broken != nil {
		return s.broken
	} else if e.Context.Err() != nil && (!s.hasConnection() || e.Heeds == HeedsAll) {
		return e.Context.Err() // The real pool checks the context before it hands out a connection.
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
		if left := deadline.Sub(sched.Now()); left <= 0 { // The context's timer is due.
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
		if err = errTimeout; isDeadline { // The context must end at the same moment.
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

var sleeps = &program.Site{Where: "a wait of go-redis", Names: []string{"context"}}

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
	if least > 0 && most >= datastore.Tick() && e.Context.Err() == nil {
		ctx, cancel := timed.WithTimeout(e.Context, AnyWait(least, most))
		defer cancel()
		sleep(ctx)
	}
}
