// Package time uses the simulated clock and timers of the node.
package time

import (
	"time"

	"scrutineer/clock"
	"scrutineer/sched"
)

func Now() time.Time                  { return sched.Now() }
func Since(t time.Time) time.Duration { return Now().Sub(t) }
func Until(t time.Time) time.Duration { return t.Sub(Now()) }
func Sleep(d time.Duration)           { sched.Sleep(d) }

type Timer struct {
	C     <-chan time.Time `state:"-"`
	timer *sched.Timer
}

func NewTimer(d time.Duration) *Timer {
	timer, c := sched.NewTimer(clock.SendsOnce)
	timer.Reset(d)
	return &Timer{c, timer}
}

func After(d time.Duration) <-chan time.Time     { return NewTimer(d).C }
func AfterFunc(d time.Duration, f func()) *Timer { return &Timer{timer: sched.AfterFunc(d, f)} }
func (t *Timer) Stop() bool                      { return t.timer.Stop() }
func (t *Timer) Reset(d time.Duration) bool      { return t.timer.Reset(d) }

type Ticker struct {
	C     <-chan time.Time `state:"-"`
	timer *sched.Timer
}

func NewTicker(d time.Duration) *Ticker {
	if d <= 0 {
		panic("non-positive interval for NewTicker")
	}
	timer, c := sched.NewTimer(clock.SendsRepeatedly)
	timer.Reset(d)
	return &Ticker{c, timer}
}

func Tick(d time.Duration) <-chan time.Time {
	if d <= 0 {
		return nil
	}
	return NewTicker(d).C
}

func (t *Ticker) Stop() {
	if t.timer != nil {
		t.timer.Stop()
	}
}

func (t *Ticker) Reset(d time.Duration) {
	if d <= 0 {
		panic("non-positive interval for Ticker.Reset")
	}
	t.timer.Reset(d)
}
