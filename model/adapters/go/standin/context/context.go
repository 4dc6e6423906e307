// Package context ends contexts by our channels and timers. Background, WithValue and
// WithoutCancel need no stand-in.
package context

import (
	"context"
	"time"

	"scrutineer/sched"
)

type scope struct {
	context.Context
	done       chan struct{}
	err, cause error
	deadline   time.Time
	timer      *sched.Timer
	// A child knows its parent, so this list adds nothing to the state but its order and its leaks.
	children []*scope `state:"-"`
	then     func()   // what AfterFunc starts
}

type nearestScope struct{}

func (s *scope) Done() <-chan struct{} { return s.done }

func (s *scope) Err() error {
	sched.Poll()
	return s.err
}

func (s *scope) Deadline() (time.Time, bool) {
	if s.deadline.IsZero() {
		return s.Context.Deadline()
	}
	return s.deadline, true
}

func (s *scope) Value(key any) any {
	if key == (nearestScope{}) {
		return s
	}
	return s.Context.Value(key)
}

// scopeOf returns nil for a context that ends in a way of its own.
func scopeOf(c context.Context) *scope {
	if s, ok := c.Value(nearestScope{}).(*scope); ok && s.done == c.Done() {
		return s
	}
	return nil
}

var site = &sched.Site{Where: "a goroutine of package context", Names: []string{"context"}}

func (s *scope) end(err, cause error) {
	if s.err != nil {
		return
	}
	if s.err, s.cause = err, cause; cause == nil {
		s.cause = err
	}
	sched.Close(s.done)
	if s.timer != nil {
		s.timer.Stop()
	}
	for len(s.children) > 0 {
		child := s.children[0]
		s.children = s.children[1:]
		child.end(err, cause)
	}
	if parent := scopeOf(s.Context); parent != nil {
		parent.children = sched.Without(parent.children, s)
	}
	if s.then != nil {
		sched.Go(s.then, site, &s)
	}
}

func newScope(parent context.Context, then func()) *scope {
	if parent == nil {
		panic("cannot create context from nil parent")
	}
	s := &scope{Context: parent, done: sched.ExternalChannel(), then: then}
	if err := parent.Err(); err != nil {
		s.end(err, Cause(parent))
	} else if above := scopeOf(parent); above != nil {
		above.children = append(above.children, s)
	} else if parent.Done() != nil {
		sched.Spawn(site, func() {
			if sched.Select(sched.In(parent.Done()).Case, sched.In(s.done).Case) == 0 {
				s.end(parent.Err(), nil)
			}
		})
	}
	return s
}

func (s *scope) cancel() context.CancelFunc {
	return sched.Closure(func() { s.end(context.Canceled, nil) }, site, &s)
}

func Cause(c context.Context) error {
	if s := scopeOf(c); s != nil {
		return s.cause
	}
	return c.Err()
}

func WithCancel(parent context.Context) (context.Context, context.CancelFunc) {
	s := newScope(parent, nil)
	return s, s.cancel()
}

type CancelCauseFunc func(cause error)

func WithCancelCause(parent context.Context) (context.Context, CancelCauseFunc) {
	s := newScope(parent, nil)
	return s, sched.Closure(func(cause error) { s.end(context.Canceled, cause) }, site, &s)
}

func WithDeadlineCause(parent context.Context, deadline time.Time, cause error,
) (context.Context, context.CancelFunc) {
	s := newScope(parent, nil)
	if earlier, ok := parent.Deadline(); ok && earlier.Before(deadline) {
		return s, s.cancel()
	}
	s.deadline = deadline
	expire := sched.Closure(func() { s.end(context.DeadlineExceeded, cause) }, site, &s)
	if left := deadline.Sub(sched.Now()); left <= 0 {
		expire()
	} else if s.err == nil {
		s.timer = sched.AfterFunc(left, expire)
	}
	return s, s.cancel()
}

func WithDeadline(parent context.Context, t time.Time) (context.Context, context.CancelFunc) {
	return WithDeadlineCause(parent, t, nil)
}

func WithTimeout(parent context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	return WithTimeoutCause(parent, d, nil)
}

func WithTimeoutCause(parent context.Context, d time.Duration, cause error,
) (context.Context, context.CancelFunc) {
	return WithDeadlineCause(parent, sched.Now().Add(d), cause)
}

func AfterFunc(c context.Context, f func()) (stop func() bool) {
	s := newScope(c, f)
	return sched.Closure(func() bool {
		isInTime := s.err == nil
		s.then = nil
		s.end(context.Canceled, nil)
		return isInTime
	}, site, &s)
}
