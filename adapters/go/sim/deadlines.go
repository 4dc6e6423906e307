// How a call ends without a reply.
//
// With the exact clock, a call ends with its context. With `jump`, the search decides when:
// the input `expire` lets the deadlines of open calls pass, and ends the calls whose context has
// ended. No other input forces a call to end, so an open call may still never return. The undo
// needs that. With either clock, a reply that comes after the context has ended is dropped.

package sim

import (
	"sort"

	"scrutineer/choice"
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

func (c *openCall) isForcedToEnd() bool {
	return (sched.IsClockExact || sched.IsTimeReal()) && c.context != nil
}

// endedBy returns the calls that this input ends, in an order that follows from the state.
func (l *life) endedBy(input string) (all []*openCall) {
	for _, c := range l.calls {
		if input == "fail" || input == "expire" && c.mayExpire() {
			all = append(all, c)
		}
	}
	if len(all) > 1 {
		sort.Slice(all, func(i, j int) bool { return all[i].key < all[j].key })
	}
	return all
}

// The calls end together, unless a choice takes one alone.
func (l *life) endCalls(input string) {
	all := l.endedBy(input)
	if len(all) > 1 {
		if k := sched.Choose(choice.FailingCall, len(all)+1); k > 0 {
			sched.Say("only one of the open calls ends")
			all = all[k-1 : k]
		}
	}
	for _, c := range all {
		if input == "expire" {
			c.passDeadline()
		}
		l.endCall(c, nil)
	}
}

func (c *openCall) passDeadline() {
	var first *sched.Timer
	for _, t := range c.timers() {
		if first == nil || t.Length < first.Length {
			first = t
		}
	}
	if first != nil {
		first.FireAlone()
	}
}

// spareDeadlines comes before the clock jumps. It leaves to `expire` each timer that nothing but an
// open call waits for.
func (l *life) spareDeadlines() {
	for _, c := range l.endedBy("expire") {
		for _, t := range c.timers() {
			if !t.IsAwaited() {
				t.Spare()
			}
		}
	}
}
