// The order of the goroutines that wait at a channel or a sync.Cond.
//
// Go serves the longest waiter, so the state has the order of each queue. But many loops also wait
// for a channel that is only ever closed, and their order there would multiply the states in vain.
// So a select takes no place in the queue of a channel that may be such a signal. If a value does
// come, the usual receiver follows from the state, and each other one is a preemption.
//
// Any waiter of a channel can be the first in real Go too. Nobody can tell that a goroutine has
// joined the queue, so the others may have been held up just before it.

package sched

import (
	"fmt"
	"reflect"

	"scrutineer/choice"
)

func mayBeSignal(element reflect.Type) bool {
	return element.Size() == 0 || element.Kind() == reflect.Bool
}

// A queue has the senders of a channel, its receivers, or the waiters of a sync.Cond.
type queue struct {
	mark   *Mark
	isSend bool
}

// queueOf returns false if the goroutine's case has no place in a queue.
func (g *Goroutine) queueOf(k *Case) (queue, bool) {
	c := k.channel
	if c == nil || c.owner != nil || !k.isSend && c.mayBeSignal && len(g.cases) > 1 {
		return queue{}, false
	}
	return queue{&c.Mark, k.isSend}, true
}

func (g *Goroutine) isIn(q queue) bool {
	for _, k := range g.cases {
		if own, ok := g.queueOf(k); ok && own == q {
			return true
		}
	}
	return g.on == q.mark && g.on != nil
}

// first returns the goroutine that is served next. Those without a place come last.
func (q queue) first(isMeant func(*Goroutine) bool) *Goroutine {
	if q.mark != nil && !choice.IsOldEdition && !IsTimeReal() {
		if g := longestWaiting(func(g *Goroutine) bool { return isMeant(g) && g.isIn(q) }); g != nil {
			return g
		}
	}
	return first(isMeant)
}

// AwaitInQueue is Await for a mark at which WakeOne may come.
func AwaitInQueue(on *Mark, what string) {
	g := me
	g.isInQueueOfMark = true
	Await(on, what)
	g.isInQueueOfMark = false
}

// WakeOne wakes the goroutine that has waited longest on the mark, if there is any.
func WakeOne(on *Mark) {
	Touch()
	if g := (queue{mark: on}).first(func(g *Goroutine) bool { return g.on == on }); g != nil {
		g.Wake("")
	}
}

// eachQueue visits the queues in which the goroutine waits. The goroutine may be nil.
func (g *Goroutine) eachQueue(see func(index int, q queue)) {
	if g == nil || choice.IsOldEdition {
		return
	} else if g.isInQueueOfMark {
		see(0, queue{mark: g.on})
	}
	for index, k := range g.cases {
		if q, ok := g.queueOf(k); ok {
			see(index, q)
		}
	}
}

// isAheadOf orders equal goroutines in a dump, so that a pool of workers has only one state.
func (g *Goroutine) isAheadOf(other *Goroutine) (is bool) {
	g.eachQueue(func(_ int, q queue) {
		is = is || other != nil && g.ticket < other.ticket && other.isIn(q)
	})
	return is
}

// queues writes the part, the case and the place of each waiter that is not the first.
func (d *dumper) queues(parts []part) {
	var text []byte
	for i := range parts {
		g := parts[i].goroutine
		g.eachQueue(func(index int, q queue) {
			ahead := 0
			for k := range parts {
				if other := parts[k].goroutine; other != nil && other.ticket < g.ticket && other.isIn(q) {
					ahead++
				}
			}
			if ahead > 0 {
				text = fmt.Appendf(text, "%d.%d:%d ", i, index, ahead)
			}
		})
	}
	d.note("(queues)", string(text))
}
