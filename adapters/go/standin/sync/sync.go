// Package sync waits in our scheduler. Package sync/atomic needs no stand-in, since only one
// goroutine runs at a time.
package sync

import (
	"sync"

	"scrutineer/sched"
)

type Mutex struct{ is sched.RWMutex }

func (m *Mutex) Lock()         { m.is.Take(false) }
func (m *Mutex) TryLock() bool { return m.is.Try(false) }
func (m *Mutex) Unlock()       { m.is.Give(false) }

type RWMutex struct{ is sched.RWMutex }

func (m *RWMutex) Lock()                { m.is.Take(false) }
func (m *RWMutex) TryLock() bool        { return m.is.Try(false) }
func (m *RWMutex) Unlock()              { m.is.Give(false) }
func (m *RWMutex) RLock()               { m.is.Take(true) }
func (m *RWMutex) TryRLock() bool       { return m.is.Try(true) }
func (m *RWMutex) RUnlock()             { m.is.Give(true) }
func (m *RWMutex) RLocker() sync.Locker { return reader{m} }

type reader struct{ of *RWMutex }

func (r reader) Lock()   { r.of.RLock() }
func (r reader) Unlock() { r.of.RUnlock() }

type Cond struct {
	L    sync.Locker
	mark sched.Mark
}

func NewCond(l sync.Locker) *Cond { return &Cond{L: l} }
func (c *Cond) Signal()           { sched.WakeOne(&c.mark) }
func (c *Cond) Broadcast()        { sched.WakeAll(&c.mark) }

func (c *Cond) Wait() {
	c.L.Unlock()
	sched.AwaitInQueue(&c.mark, "a sync.Cond")
	c.L.Lock()
}

type WaitGroup sched.Group

func (g *WaitGroup) Add(delta int) { (*sched.Group)(g).Add(delta) }
func (g *WaitGroup) Done()         { g.Add(-1) }
func (g *WaitGroup) Wait()         { (*sched.Group)(g).Wait() }

// Unawaited is for the rewriter, which has found no Wait of this group that may run.
func (g *WaitGroup) Unawaited() *WaitGroup {
	(*sched.Group)(g).SetUnawaited()
	return g
}

var ofGroup = &sched.Site{Where: "WaitGroup.Go", Names: []string{"group", "f"}}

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

var ofOnce = &sched.Site{Where: "sync.OnceFunc", Names: []string{"result"}}

func OnceValues[A, B any](f func() (A, B)) func() (A, B) {
	result := &struct {
		once  Once
		f     func() (A, B)
		a     A
		b     B
		cause any
	}{f: f}
	return sched.Closure(func() (A, B) {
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
	both := OnceValues(sched.Closure(func() (T, bool) { return f(), true }, ofOnce, &f))
	return sched.Closure(func() T {
		value, _ := both()
		return value
	}, ofOnce, &both)
}

func OnceFunc(f func()) func() {
	once := OnceValue(sched.Closure(func() bool { f(); return true }, ofOnce, &f))
	return sched.Closure(func() { once() }, ofOnce, &once)
}
