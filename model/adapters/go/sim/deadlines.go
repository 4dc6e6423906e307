// Calls that have a context.
//
// With the exact clock, such a call ends with its context. With `jump`, the search decides when:
// the input `expire` lets the deadlines of open calls pass, and ends the calls whose context has
// ended. No other input forces a call to end, so an open call may still never return. The undo
// needs that. With either clock, a reply that comes after the context has ended is dropped.

package sim

import (
	"scrutineer/sched"
	"scrutineer/standin/context"
)

// ended returns the error of the call's context.
func (c *openCall) ended() (err error) {
	if c.context != nil {
		sched.Outside(func() { err = c.context.Err() })
	}
	return err
}

func (c *openCall) timers() (all []*sched.Timer) {
	if c.context != nil {
		sched.Outside(func() { all = context.Timers(c.context) })
	}
	return all
}

func (c *openCall) mayExpire() bool {
	return !sched.IsClockExact && (c.ended() != nil || c.timers() != nil)
}

func (c *openCall) isForcedToEnd() bool { return sched.IsClockExact && c.context != nil }

func (l *life) expiringCalls() (all []*openCall) {
	for _, c := range l.calls {
		if c.mayExpire() {
			all = append(all, c)
		}
	}
	return all
}

func (l *life) expire() {
	for _, c := range l.expiringCalls() {
		var first *sched.Timer
		for _, t := range c.timers() {
			if first == nil || t.Length < first.Length {
				first = t
			}
		}
		if first != nil {
			first.FireAlone()
		}
		l.endCall(c, nil)
	}
}

// spareDeadlines comes before the clock jumps. It leaves to `expire` each timer that nothing but an
// open call waits for.
func (l *life) spareDeadlines() {
	for _, c := range l.expiringCalls() {
		for _, t := range c.timers() {
			if !t.IsAwaited() {
				t.When = sched.Live.Now + longestTimer + t.Length
			}
		}
	}
}
