// Package context implements cancellation and deadlines with simulated channels and timers.
// Background, WithValue and WithoutCancel need no stand-in.
package context

import (
	"context"
	"time"

	"scrutineer/lists"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/state"
)

type scope struct {
	context.Context
	done       chan struct{}
	err, cause error
	timer      *sched.Timer
	late       error // This error becomes the cause if the timer fires.
	// The state shows the timer instead. A timestamp would make old calls differ from new ones.
	deadline time.Time `state:"-"`
	// Each child points to its parent. This list would only add its order and leaked children to the
	// state.
	children []*scope `state:"-"`
}

type nearestScope struct{}

func (s *scope) Done() <-chan struct{} { return s.done }

func (s *scope) Err() error {
	sched.Poll()
	sched.Touch()
	return s.err
}

func (s *scope) Deadline() (time.Time, bool) {
	if s.deadline.IsZero() {
		return s.Context.Deadline()
	} else if s.err == nil {
		sched.Poll()
		return s.timer.Deadline().In(s.deadline.Location()), true
	}
	return s.deadline, true
}

func (s *scope) Value(key any) any {
	if key == (nearestScope{}) {
		return s
	}
	return s.Context.Value(key)
}

func (s *scope) Expire() { s.end(context.DeadlineExceeded, s.late) }

func (s *scope) Waiter() *sched.Goroutine {
	g := sched.Waiter(s.done)
	for i := 0; g == nil && i < len(s.children); i++ {
		g = s.children[i].Waiter()
	}
	return g
}

// Timers returns the timers that would end the context, the nearest first.
func Timers(c context.Context) (all []*sched.Timer) {
	for s := scopeOf(c); s != nil && s.err == nil; s = scopeOf(s.Context) {
		if s.timer != nil {
			all = append(all, s.timer)
		}
	}
	return all
}

// scopeOf returns the scope that ends the context. It returns nil if the context never ends, or has
// a Done channel of its own.
func scopeOf(c context.Context) *scope {
	if s, ok := c.Value(nearestScope{}).(*scope); ok && s.done == c.Done() {
		return s
	}
	return nil
}

var site = &program.Site{Where: "a goroutine of package context", Names: []string{"context"}}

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
		parent.children = lists.Without(parent.children, s)
	}
}

// watch starts a goroutine that runs f when the context ends, unless s ends first.
func (s *scope) watch(c context.Context, f func()) {
	sched.Spawn(site, func() {
		frame := sched.Enter()
		defer frame.Leave()
		frame.At(site, &f)
		if sched.Select(sched.In(c.Done()).Case, sched.In(s.done).Case); s.err == nil {
			f()
		}
	})
}

func newScope(parent context.Context) *scope {
	if parent == nil {
		panic("cannot create context from nil parent")
	}
	s := &scope{Context: parent}
	s.done = sched.OwnedChannel(s)
	if err := parent.Err(); err != nil {
		s.end(err, Cause(parent))
	} else if above := scopeOf(parent); above != nil {
		above.children = append(above.children, s)
	} else if parent.Done() != nil {
		s.watch(parent, func() { s.end(parent.Err(), nil) })
	}
	return s
}

func (s *scope) cancel() context.CancelFunc {
	return state.Closure(func() { s.end(context.Canceled, nil) }, site, &s)
}

func Cause(c context.Context) error {
	if s := scopeOf(c); s != nil {
		return s.cause
	}
	return c.Err()
}

func WithCancel(parent context.Context) (context.Context, context.CancelFunc) {
	s := newScope(parent)
	return s, s.cancel()
}

type CancelCauseFunc func(cause error)

func WithCancelCause(parent context.Context) (context.Context, CancelCauseFunc) {
	s := newScope(parent)
	return s, state.Closure(func(cause error) { s.end(context.Canceled, cause) }, site, &s)
}

func WithDeadlineCause(parent context.Context, deadline time.Time, cause error,
) (context.Context, context.CancelFunc) {
	s := newScope(parent)
	if earlier, ok := parent.Deadline(); ok && earlier.Before(deadline) {
		return s, s.cancel()
	}
	s.deadline, s.late = deadline, cause
	if left := deadline.Sub(sched.Now()); left <= 0 {
		s.Expire()
	} else if s.err == nil {
		s.timer = sched.NewDeadline(left, s)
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
	stopper := newScope(context.Background())
	stopper.watch(c, f)
	return state.Closure(func() bool {
		isInTime := stopper.err == nil && c.Err() == nil
		if isInTime {
			stopper.end(context.Canceled, nil)
		}
		return isInTime
	}, site, &stopper)
}
