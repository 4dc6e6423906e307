// Channels. The user's channel stays empty and open: it is only the key of our own.

package sched

import (
	"reflect"
	"unsafe"

	"scrutineer/choice"
)

type channel struct {
	Mark
	queue    []any
	room     int
	isClosed bool
	owner    any    // the stand-in that closes it, so a goroutine that waits for it is never dead
	timer    *Timer // that sends on it

	hadSender   bool `state:"-"` // most channels never have one that waits
	mayBeSignal bool `state:"-"` // see queues.go
}

func channelOf(v reflect.Value) *channel {
	key := unsafe.Pointer(v.Pointer())
	c := Live.channels[key]
	if c == nil && key != nil {
		c = &channel{room: v.Cap(), mayBeSignal: mayBeSignal(v.Type().Elem())}
		Live.channels[key] = c
	}
	return c
}

// OwnedChannel returns a channel that the owner will close. Whoever has it reaches the owner.
func OwnedChannel(owner any) chan struct{} {
	c := make(chan struct{})
	channelOf(reflect.ValueOf(c)).owner = owner
	return c
}

// Waiter returns a goroutine that waits to receive from the channel; nil if none does.
func Waiter(c <-chan struct{}) *Goroutine { return channelOf(reflect.ValueOf(c)).waiter(false) }

// A Case is a send or a receive.
type Case struct {
	channel *channel
	isSend  bool
	ok      bool
	value   any
}

// Receiver is the case of a receive, with the type of its value.
type Receiver[T any] struct{ *Case }

// In returns the case `<-c`.
func In[T any](c <-chan T) Receiver[T] {
	return Receiver[T]{&Case{channel: channelOf(reflect.ValueOf(c))}}
}

// Value returns what the case has received.
func (r Receiver[T]) Value() T {
	value, _ := r.value.(T)
	return value
}

// Both also says whether the channel was open.
func (r Receiver[T]) Both() (T, bool) { return r.Value(), r.ok }

// BothAs is Both for a variable that has its own type of bool.
func BothAs[B ~bool, T any](r Receiver[T]) (T, B) { return r.Value(), B(r.ok) }

// Out returns the case `c <- value`. The value comes in a second call, so Go converts it to T.
func Out[T any](c chan<- T) func(T) *Case {
	return func(value T) *Case {
		return &Case{channel: channelOf(reflect.ValueOf(c)), isSend: true, value: value}
	}
}

// Receive is `<-c`.
func Receive[T any](c <-chan T) Receiver[T] {
	r := In(c)
	Select(r.Case)
	return r
}

// Len is len of a channel.
func Len(of any) int {
	v := reflect.ValueOf(of)
	if v.Kind() != reflect.Chan { // a type parameter may allow other kinds too
		return v.Len()
	}
	Poll()
	Touch()
	c := channelOf(v)
	if c == nil || c.timer != nil && HasSynchronousTimers {
		return 0
	}
	return len(c.queue)
}

// Cap is cap of a channel. Go hides the buffer of a synchronous timer.
func Cap(of any) int {
	v := reflect.ValueOf(of)
	if v.Kind() == reflect.Chan && HasSynchronousTimers {
		if c := channelOf(v); c != nil && c.timer != nil {
			return 0
		}
	}
	return v.Cap()
}

// A runtimeError is a panic that Go's runtime would raise.
type runtimeError string

func (e runtimeError) Error() string { return string(e) }
func (runtimeError) RuntimeError()   {}

// Close is close.
func Close(of any) {
	c := channelOf(reflect.ValueOf(of))
	if c == nil {
		panic(runtimeError("close of nil channel"))
	}
	if c.isClosed {
		panic(runtimeError("close of closed channel"))
	}
	c.isClosed = true
	Touch()
	for c.wake(true) != nil || c.wake(false) != nil {
	}
}

func (g *Goroutine) caseOn(c *channel, isSend bool) int {
	for i, one := range g.cases {
		if one.channel == c && one.isSend == isSend {
			return i
		}
	}
	return -1
}

func (c *channel) waiter(isSend bool) *Goroutine {
	if isSend && !c.hadSender {
		return nil
	}
	return queue{&c.Mark, isSend}.first(func(g *Goroutine) bool { return g.caseOn(c, isSend) >= 0 })
}

// wake ends the wait of a sender or a receiver, and returns its case.
func (c *channel) wake(isSend bool) *Case {
	g := c.waiter(isSend)
	if g == nil {
		return nil
	} else if !c.isClosed {
		g = queue{&c.Mark, isSend}.choose(choice.ChannelWaiter, g,
			func(g *Goroutine) bool { return g.caseOn(c, isSend) >= 0 })
	}
	g.chosen = g.caseOn(c, isSend)
	taken := g.cases[g.chosen]
	taken.ok = !c.isClosed
	g.Wake("")
	return taken
}

func (k *Case) isReady() bool {
	c := k.channel
	if c == nil {
		return false
	}
	hasWay := k.isSend && len(c.queue) < c.room || !k.isSend && len(c.queue) > 0
	return c.isClosed || hasWay || c.waiter(!k.isSend) != nil
}

// take needs a case that is ready.
func (k *Case) take() {
	c := k.channel
	if c.isClosed && (k.isSend || len(c.queue) == 0) {
		return
	}
	k.ok = true
	other := c.wake(!k.isSend)
	switch {
	case k.isSend && other != nil:
		other.value = k.value
	case k.isSend:
		c.queue = append(c.queue, k.value)
	default:
		if other != nil {
			c.queue = append(c.queue, other.value)
		}
		k.value, c.queue = c.queue[0], c.queue[1:]
	}
}

// Select returns the place of the case that it takes.
func Select(cases ...*Case) int { return selectAmong(cases, false) }

// TrySelect is a select with a default, for which it returns -1.
func TrySelect(cases ...*Case) int { return selectAmong(cases, true) }

func selectAmong(cases []*Case, hasDefault bool) int {
	g := me
	g.beforeSelect(cases, hasDefault)
	g.IsFresh = false
	ready := make([]int, 0, 8)
	for i, one := range cases {
		if one.isReady() {
			ready = append(ready, i)
		}
	}
	chosen := -1
	switch {
	case len(ready) > 0:
		chosen = ready[0]
		if chance := realChance(); chance != nil {
			chosen = ready[chance.Intn(len(ready))]
		} else {
			chosen = ready[g.choose(choice.SelectCase, len(ready))]
		}
		if chosen != ready[0] {
			Say("the select at " + g.Where() + " takes another of its ready cases")
		}
		cases[chosen].take()
	case hasDefault:
		Poll()
		return -1
	default:
		g.cases = append([]*Case{}, cases...) // not nil, even in an empty select
		for _, one := range cases {
			if one.isSend && one.channel != nil {
				one.channel.hadSender = true
			}
		}
		Park(nil)
		chosen = g.chosen
	}
	if cases[chosen].isSend && !cases[chosen].ok {
		panic(runtimeError("send on closed channel"))
	}
	return chosen
}
