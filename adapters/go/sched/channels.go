package sched

import (
	"reflect"
	"unsafe"

	"scrutineer/choice"
	"scrutineer/program"
	"scrutineer/state"
	"scrutineer/trail"
)

// A channel simulates one of the user's channels. The real channel stays empty and open, and only
// serves as the key under which we find this one.
type channel struct {
	point    state.WaitPoint
	queue    []any
	capacity int
	isClosed bool
	owner    any    // If set, this stand-in, such as a context, will close the channel.
	timer    *Timer // If set, this timer sends on the channel.

	hadSender   bool // A sender has waited here; if not, nobody needs to look for one.
	mayBeSignal bool // The file queues.go explains when a channel counts as a signal.
}

func channelOf(v reflect.Value) *channel {
	key := unsafe.Pointer(v.Pointer())
	c := live.channels[key]
	if c == nil && key != nil {
		c = &channel{capacity: v.Cap(), mayBeSignal: mayBeSignal(v.Type().Elem())}
		live.channels[key] = c
	}
	return c
}

// OwnedChannel returns a channel that the owner will close. The state shows the owner with the
// channel, and a goroutine that waits for it never counts as dead.
func OwnedChannel(owner any) chan struct{} {
	c := make(chan struct{})
	channelOf(reflect.ValueOf(c)).owner = owner
	return c
}

// Waiter returns a goroutine that waits to receive from the channel, or nil.
func Waiter(c <-chan struct{}) *Goroutine { return channelOf(reflect.ValueOf(c)).waiter(false) }

// A Case is a send or a receive.
type Case struct {
	channel *channel
	isSend  bool
	ok      bool
	value   any
}

// A Receiver is the Case of a receive, with the type of its value.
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

// Both returns the two results of `value, ok := <-c`.
func (r Receiver[T]) Both() (T, bool) { return r.Value(), r.ok }

// BothAs is like Both, for an `ok` whose type is a named bool.
func BothAs[B ~bool, T any](r Receiver[T]) (T, B) { return r.Value(), B(r.ok) }

// Out(c)(value) returns the case `c <- value`. With a second call, Go converts the value to T.
func Out[T any](c chan<- T) func(T) *Case {
	return func(value T) *Case {
		return &Case{channel: channelOf(reflect.ValueOf(c)), isSend: true, value: value}
	}
}

// Receive implements `<-c`.
func Receive[T any](c <-chan T) Receiver[T] {
	r := In(c)
	Select(r.Case)
	return r
}

// Len implements len for a channel.
func Len(of any) int {
	v := reflect.ValueOf(of)
	if v.Kind() != reflect.Chan { // A type parameter may allow other kinds too.
		return v.Len()
	}
	Poll()
	Touch()
	c := channelOf(v)
	if c == nil || c.timer != nil && program.Build.HasNewTimers {
		return 0
	}
	return len(c.queue)
}

// Cap implements cap for a channel. Since Go 1.23, the channel of a timer hides its buffer.
func Cap(of any) int {
	v := reflect.ValueOf(of)
	if v.Kind() == reflect.Chan && program.Build.HasNewTimers {
		if c := channelOf(v); c != nil && c.timer != nil {
			return 0
		}
	}
	return v.Cap()
}

// A runtimeError is a panic that Go's runtime would raise.
type runtimeError string

func (e runtimeError) Error() string { return string(e) }

func (runtimeError) RuntimeError() {}

// Close implements close.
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

func (c *channel) waiters(isSend bool) candidates {
	return candidates{queue: queue{&c.point, isSend}, channel: c}
}

func (c *channel) waiter(isSend bool) *Goroutine {
	if isSend && !c.hadSender {
		return nil
	}
	return c.waiters(isSend).first()
}

// wake ends the wait of a sender or a receiver, and returns its case. It returns nil if none waits.
func (c *channel) wake(isSend bool) *Case {
	g := c.waiter(isSend)
	if g == nil {
		return nil
	} else if !c.isClosed {
		g = c.waiters(isSend).choose(choice.ChannelWaiter, g)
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
	fitsBuffer := k.isSend && len(c.queue) < c.capacity || !k.isSend && len(c.queue) > 0
	return c.isClosed || fitsBuffer || c.waiter(!k.isSend) != nil
}

// take carries out a case that is ready.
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

// Select implements select, and returns the index of the case that it takes.
func Select(cases ...*Case) int { return selectAmong(cases, false) }

// TrySelect implements a select with a default, for which it returns -1.
func TrySelect(cases ...*Case) int { return selectAmong(cases, true) }

// SelectValues implements reflect.Select.
func SelectValues(all []reflect.SelectCase) (chosen int, value reflect.Value, ok bool) {
	cases, ofDefault := make([]*Case, len(all)), -1
	for i, one := range all {
		if cases[i] = (&Case{isSend: one.Dir == reflect.SelectSend}); one.Dir == reflect.SelectDefault {
			ofDefault = i
		} else if one.Chan.IsValid() {
			if cases[i].channel = channelOf(one.Chan); cases[i].isSend {
				cases[i].value = one.Send.Convert(one.Chan.Type().Elem()).Interface()
			}
		}
	}
	if chosen = selectAmong(cases, ofDefault >= 0); chosen < 0 {
		return ofDefault, value, false
	} else if cases[chosen].isSend {
		return chosen, value, false
	}
	if value = reflect.New(all[chosen].Chan.Type().Elem()).Elem(); cases[chosen].value != nil {
		value.Set(reflect.ValueOf(cases[chosen].value))
	}
	return chosen, value, cases[chosen].ok
}

func selectAmong(cases []*Case, hasDefault bool) int {
	g := me
	g.beforeSelect(cases, hasDefault)
	g.isFresh = false
	ready := make([]int, 0, 8)
	for i, one := range cases {
		if one.isReady() {
			ready = append(ready, i)
		}
	}
	chosen := -1
	switch {
	case len(ready) > 0:
		if chosen = ready[live.policy.selectCase(len(ready))]; chosen != ready[0] {
			trail.Say("the select at " + g.Where() + " takes another of its ready cases")
		}
		cases[chosen].take()
	case hasDefault:
		Poll()
		return -1
	default:
		g.cases = append([]*Case{}, cases...) // The slice must not be nil, even in an empty select.
		for _, one := range cases {
			if one.isSend && one.channel != nil {
				one.channel.hadSender = true
			}
		}
		Park(nil)
		chosen = g.chosen
		g.afterWait()
	}
	if cases[chosen].isSend && !cases[chosen].ok {
		panic(runtimeError("send on closed channel"))
	}
	return chosen
}
