// Package sync makes goroutines wait in package sched. Package sync/atomic needs no stand-in,
// because only one goroutine runs at a time.
package sync

import (
	"sync"

	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/state"
)

type Mutex struct{ is sched.RWMutex }

func (m *Mutex) Lock()         { m.is.Take(false) }
func (m *Mutex) TryLock() bool { return m.is.Try(false) }
func (m *Mutex) Unlock()       { m.is.Release(false) }

type RWMutex struct{ is sched.RWMutex }

func (m *RWMutex) Lock()                { m.is.Take(false) }
func (m *RWMutex) TryLock() bool        { return m.is.Try(false) }
func (m *RWMutex) Unlock()              { m.is.Release(false) }
func (m *RWMutex) RLock()               { m.is.Take(true) }
func (m *RWMutex) TryRLock() bool       { return m.is.Try(true) }
func (m *RWMutex) RUnlock()             { m.is.Release(true) }
func (m *RWMutex) RLocker() sync.Locker { return reader{m} }

type reader struct{ of *RWMutex }

func (r reader) Lock()   { r.of.RLock() }
func (r reader) Unlock() { r.of.RUnlock() }

type Cond struct {
	L    sync.Locker
	mark state.WaitPoint
}

func NewCond(l sync.Locker) *Cond { return &Cond{L: l} }
func (c *Cond) Signal()           { sched.WakeOne(&c.mark) }
func (c *Cond) Broadcast()        { sched.WakeAll(&c.mark) }

func (c *Cond) Wait() {
	c.L.Unlock()
	sched.AwaitSignal(&c.mark)
	c.L.Lock()
}

type WaitGroup sched.Group

func (g *WaitGroup) Add(delta int) { (*sched.Group)(g).Add(delta) }
func (g *WaitGroup) Done()         { g.Add(-1) }
func (g *WaitGroup) Wait()         { (*sched.Group)(g).Wait() }

// Unawaited is called by rewritten code if no Wait of this group can ever run.
func (g *WaitGroup) Unawaited() *WaitGroup {
	(*sched.Group)(g).SetUnawaited()
	return g
}

var ofGroup = &program.Site{Where: "WaitGroup.Go", Names: []string{"group", "f"}}

func (g *WaitGroup) Go(f func()) {
	g.Add(1)
	sched.Go(func() {
		frame := sched.Enter()
		defer frame.Leave()
		defer g.Done()
		frame.At(ofGroup, &g, &f)
		f()
	}, ofGroup, &g, &f)
}

type Once struct {
	isDone bool
	mutex  Mutex
}

func (o *Once) Do(f func()) {
	if o.isDone {
		return
	}
	o.mutex.Lock()
	defer o.mutex.Unlock()
	if !o.isDone {
		defer func() { o.isDone = true }()
		f()
	}
}

var ofOnce = &program.Site{Where: "sync.OnceFunc", Names: []string{"result"}}

func OnceValues[A, B any](f func() (A, B)) func() (A, B) {
	result := &struct {
		once  Once
		f     func() (A, B)
		a     A
		b     B
		cause any
	}{f: f}
	return state.Closure(func() (A, B) {
		result.once.Do(func() {
			defer func() { result.cause = sched.Recovered(recover()) }()
			result.a, result.b = f()
		})
		if result.cause != nil {
			panic(result.cause)
		}
		return result.a, result.b
	}, ofOnce, &result)
}

func OnceValue[T any](f func() T) func() T {
	both := OnceValues(state.Closure(func() (T, bool) { return f(), true }, ofOnce, &f))
	return state.Closure(func() T {
		value, _ := both()
		return value
	}, ofOnce, &both)
}

func OnceFunc(f func()) func() {
	once := OnceValue(state.Closure(func() bool { f(); return true }, ofOnce, &f))
	return state.Closure(func() { once() }, ofOnce, &once)
}
