// A call can end without a reply in three ways:
//
//   - The input `fail` lets it fail.
//   - Its context ends it, if the clock says so; see CallEnd in package clock.
//   - Otherwise the input `expire` lets its deadline pass, or ends it after its context has ended.
//
// A reply that comes after the context has ended is always dropped.

package network

import (
	"sort"

	"scrutineer/choice"
	"scrutineer/clock"
	"scrutineer/sched"
	contexts "scrutineer/standin/context"
	"scrutineer/step"
	"scrutineer/trail"
)

// An Ending is an input that ends open calls. Its value is its name on the wire.
type Ending string

const (
	Fail   Ending = "fail"
	Expire Ending = "expire"
)

// ended returns the error of the call's context.
func (c *OpenCall) ended() (err error) {
	if c.context != nil {
		sched.Outside(func() { err = c.context.Err() })
	}
	return err
}

func (c *OpenCall) timers() (all []*sched.Timer) {
	if c.context != nil {
		sched.Outside(func() { all = contexts.Timers(c.context) })
	}
	return all
}

func (c *OpenCall) mayExpire() bool {
	return c.MayStayOpen() && (c.ended() != nil || c.timers() != nil)
}

// Calls returns the calls that the input would end, in an order that follows from the state.
func (e Ending) Calls() (all []*OpenCall) {
	for _, c := range live.calls {
		if e == Fail || e == Expire && c.mayExpire() {
			all = append(all, c)
		}
	}
	if len(all) > 1 {
		sort.Slice(all, func(i, j int) bool { return all[i].key < all[j].key })
	}
	return all
}

// Apply ends these calls together, unless a preemption picks a single one.
func (e Ending) Apply() {
	all := e.Calls()
	if len(all) > 1 {
		if k := step.Choose(choice.FailingCall, len(all)+1); k > 0 {
			trail.Say("only one of the open calls ends")
			all = all[k-1 : k]
		}
	}
	for _, c := range all {
		if e == Expire {
			c.passDeadline()
		}
		endCall(c, nil)
	}
}

func (c *OpenCall) passDeadline() {
	var first *sched.Timer
	for _, t := range c.timers() {
		if first == nil || t.Length() < first.Length() {
			first = t
		}
	}
	if first != nil {
		first.Fire()
	}
}

// Deadlines returns the timers of the calls that Expire would end.
func Deadlines() (all []*clock.Timer) {
	for _, c := range Expire.Calls() {
		for _, t := range c.timers() {
			all = append(all, &t.Timer)
		}
	}
	return all
}
