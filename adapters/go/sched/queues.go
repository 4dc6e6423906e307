// Go serves the waiters of a channel or a sync.Cond in order, so the state shows each queue.
//
// But many loops also wait for a channel that is only ever closed, and their order there would
// multiply the states in vain. So a select does not join the queue of a channel that looks like a
// signal of this kind. If a value does come, the usual receiver follows from the state, and each
// other receiver is a preemption.
//
// In real Go, too, any waiter of a channel can be the first. No code can see that a goroutine has
// joined the queue, so the others may have been held up just before they joined.

package sched

import (
	"reflect"

	"scrutineer/state"
)

func mayBeSignal(element reflect.Type) bool {
	return element.Size() == 0 || element.Kind() == reflect.Bool
}

// A queue identifies the senders of a channel, its receivers, or the waiters of a sync.Cond.
type queue struct {
	point  *state.WaitPoint
	isSend bool
}

// queueOf returns the queue that one of the goroutine's cases has joined, if any.
func (g *Goroutine) queueOf(k *Case) (_ queue, hasJoined bool) {
	c := k.channel
	if c == nil || c.owner != nil || !k.isSend && c.mayBeSignal && len(g.cases) > 1 {
		return queue{}, false
	}
	return queue{&c.point, k.isSend}, true
}

func (g *Goroutine) isIn(q queue) bool {
	for _, k := range g.cases {
		if own, hasJoined := g.queueOf(k); hasJoined && own == q {
			return true
		}
	}
	return g.condQueue == q.point && g.on != nil
}

// AwaitSignal waits at a sync.Cond, for WakeOne or WakeAll.
func AwaitSignal(on *state.WaitPoint) {
	g := me
	g.condQueue = on
	await(on, "a sync.Cond")
	g.condQueue = nil
}

// WakeOne wakes the goroutine that has waited longest on the wait point, if there is one.
func WakeOne(on *state.WaitPoint) {
	Touch()
	if g := (candidates{queue: queue{point: on}}).first(); g != nil {
		g.Wake("")
	}
}

// eachQueue visits the queues in which the goroutine waits, each with the index of its case.
func (g *Goroutine) eachQueue(visit func(index int, q queue)) {
	if g.condQueue != nil && g.on != nil {
		visit(0, queue{point: g.condQueue})
	}
	for index, k := range g.cases {
		if q, hasJoined := g.queueOf(k); hasJoined {
			visit(index, q)
		}
	}
}
