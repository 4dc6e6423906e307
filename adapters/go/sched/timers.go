// Package clock decides when a timer fires. This file says what then happens to goroutines.

package sched

import (
	"reflect"
	"time"

	"scrutineer/choice"
	"scrutineer/clock"
	"scrutineer/program"
	"scrutineer/state"
	"scrutineer/trail"
)

// Now implements time.Now. A loop that reads the clock may be a busy wait.
func Now() time.Time {
	Poll()
	me.loop.clockReads++
	return clock.Now()
}

// A Timer wakes a sleeper, sends on a channel, starts a function, or ends a context. Exactly one of
// the fields for these is set.
type Timer struct {
	clock.Timer
	sleeper *Goroutine
	channel *channel
	f       func()
	context Expiring

	// The file keys.go needs these fields for a timer with a function.
	startStep int
	ordinal   uint64
}

// Expiring is a context with a deadline. Its timer is in the state only while the context is.
type Expiring interface {
	Expire()
	// Waiter returns a goroutine that waits for the end of the context, or nil.
	Waiter() *Goroutine
}

func newTimer(purpose clock.Purpose, t *Timer) *Timer {
	t.Timer = clock.NewTimer(me.site(), purpose, alarm{t})
	return t
}

// NewDeadline returns a running timer that ends the context.
func NewDeadline(length time.Duration, context Expiring) *Timer {
	t := newTimer(clock.EndsContext, &Timer{context: context})
	t.Reset(length)
	return t
}

// NewTimer returns a timer that does not run yet, and the channel on which it sends.
func NewTimer(purpose clock.Purpose) (*Timer, chan time.Time) {
	c := make(chan time.Time, 1)
	t := newTimer(purpose, &Timer{channel: channelOf(reflect.ValueOf(c))})
	t.channel.timer = t
	return t, c
}

// AfterFunc implements time.AfterFunc.
func AfterFunc(length time.Duration, f func()) *Timer {
	t := newTimer(clock.StartsFunction, &Timer{f: f})
	t.setOrdinal()
	t.Reset(length)
	return t
}

// Sleep implements time.Sleep.
func Sleep(length time.Duration) {
	// A client sees when its operation began, so a late message cannot replace a sleep for a client.
	if length > 0 && me.Serves != nil && me.Client == nil && me.isFresh && me.iterations == 0 {
		isLate := func() bool { return me.isLate(choice.HandlerSleep) }
		length = clock.Current().HandlerSleep(length, isLate)
	}
	if length > 0 {
		sleep(length)
		me.afterWait()
	} else {
		Poll()
	}
}

// ParkBefore is like Park, but returns at the deadline unless that is zero.
func ParkBefore(on *state.WaitPoint, deadline time.Time) {
	if deadline.IsZero() {
		Park(on)
	} else {
		sleepOn(on, deadline.Sub(clock.Now()))
	}
}

func sleep(length time.Duration) { sleepOn(nil, length) }

func sleepOn(on *state.WaitPoint, length time.Duration) {
	g := me
	g.sleep = newTimer(clock.WakesSleeper, &Timer{sleeper: g})
	g.sleep.Reset(length)
	Park(on)
	g.sleep.Stop()
	g.sleep = nil
}

// Stop implements time.Timer.Stop.
func (t *Timer) Stop() bool {
	wasActive := t.Cancel()
	if program.Build.HasNewTimers && t.channel != nil && len(t.channel.queue) > 0 {
		t.channel.queue, wasActive = nil, true
	}
	return wasActive
}

// Reset implements time.Timer.Reset.
func (t *Timer) Reset(length time.Duration) bool {
	wasActive := t.Stop()
	RefuseIf(t.Start(length))
	return wasActive
}

// alarm is the clock.Alarm of a Timer.
type alarm struct{ timer *Timer }

func (a alarm) IsAwaited() bool { return a.timer.f != nil || a.timer.waiter() != nil }

func (a alarm) Ring() {
	t := a.timer
	g := t.waiter()
	if t.f != nil {
		g = GoLater(t.Site(), t.f)
		g.lineage = lineage{ordinal: t.ordinal, inherited: t.ordinal}
	} else if t.context != nil {
		t.context.Expire()
	} else if t.sleeper != nil {
		g.Wake("")
	} else if tick := (Case{channel: t.channel, isSend: true, value: Now()}); tick.isReady() {
		tick.take()
	}
	if trail.Watching && g != nil && g.cases == nil {
		g.cause = "woken by " + t.String()
	}
}

func (t *Timer) waiter() *Goroutine {
	if t.channel != nil {
		return t.channel.waiter(false)
	} else if t.context != nil {
		return t.context.Waiter()
	}
	return t.sleeper
}

func (g *Goroutine) waitsForTimer() bool {
	for _, one := range g.cases {
		if c := one.channel; c != nil && c.timer != nil && c.timer.IsActive() {
			return true
		}
	}
	return g.sleep != nil
}
