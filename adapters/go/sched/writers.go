// This file tells package state how to write goroutines, channels, locks and timers.

package sched

import (
	"fmt"
	"reflect"
	"strconv"
	"unsafe"

	"scrutineer/clock"
	"scrutineer/jsonbuf"
	"scrutineer/lists"
	"scrutineer/program"
	"scrutineer/state"
)

func init() {
	state.SetScheduler(stateWriter{})
	state.Register((*RWMutex).write)
	state.Register((*Timer).write)
}

type stateWriter struct{}

func (stateWriter) WriteChannel(d *state.Dumper, c reflect.Value) { channelOf(c).write(d) }

// WriteRoots writes the channels of signal.Notify. A goroutine that waits for one is then not dead.
func (stateWriter) WriteRoots(d *state.Dumper) {
	if live.listeners != nil {
		d.Put(`"(signals)":[`)
		for _, one := range live.listeners {
			d.Put(`"` + strconv.FormatUint(uint64(one.signals), 16) + `x",`)
			d.Value(reflect.ValueOf(one.channel))
			d.Put(",")
		}
		d.Close("],")
	}
	if live.ignored != 0 {
		d.StringMember("(ignored signals)", strconv.FormatUint(uint64(live.ignored), 16)+"x")
	}
}

func (stateWriter) AppendTasks(all []state.Task) []state.Task {
	for _, one := range clock.Running() {
		if t := one.Alarm.(alarm).timer; t.f != nil {
			all = append(all, timerTask{t})
		}
	}
	for _, g := range live.all {
		all = append(all, g.Task())
	}
	return all
}

// WriteQueues lists each waiter that is not the first of its queue. "3.0:1" means that case 0 of
// task 3 has one waiter ahead of it.
func (stateWriter) WriteQueues(d *state.Dumper, tasks []state.DumpedTask) {
	var text []byte
	for i := range tasks {
		g := goroutineOf(tasks[i].Task)
		if g == nil {
			continue
		}
		g.eachQueue(func(index int, q queue) {
			ahead := 0
			for k := range tasks {
				other := goroutineOf(tasks[k].Task)
				if other != nil && other.ticket < g.ticket && other.isIn(q) {
					ahead++
				}
			}
			if ahead > 0 {
				text = fmt.Appendf(text, "%d.%d:%d ", i, index, ahead)
			}
		})
	}
	d.StringMember("(queues)", string(text))
}

func (m *RWMutex) write(d *state.Dumper) {
	if m.isWritten {
		d.Put(`"locked"`)
	} else {
		d.PutInt(len(m.owners))
	}
}

func (t *Timer) write(d *state.Dumper) {
	if t.channel != nil {
		t.channel.write(d)
		return
	}
	d.Put("[")
	t.Timer.Write(d)
	d.Put(",")
	d.Variable(&t.f)
	d.Put("]")
}

func (c *channel) write(d *state.Dumper) {
	if c == nil {
		d.Put("null")
		return
	} else if d.IsKnown(unsafe.Pointer(c)) {
		return
	}
	if d.Reach(&c.point); c.timer != nil {
		d.Put(`{"ticks":`)
		d.PutInt(len(c.queue))
		d.Put(`,"timer":`)
		c.timer.Timer.Write(d)
		clock.Current().WriteSentTimes(d, &c.queue)
	} else {
		d.Put(`{"room":`)
		d.PutInt(c.capacity)
		d.Put(`,"queue":`)
		d.Values(&c.queue)
	}
	if c.isClosed {
		d.Put(`,"closed":true`)
	} else if c.owner != nil {
		d.Put(`,"of":`)
		d.Value(reflect.ValueOf(c.owner))
	}
	d.Put("}")
}

// A timerTask is a running timer with a function. It can run even if the code has dropped it.
type timerTask struct{ timer *Timer }

func (t timerTask) Site() *program.Site          { return t.timer.Site() }
func (t timerTask) Write(d *state.Dumper)        { d.Value(reflect.ValueOf(t.timer)) }
func (timerTask) WritePrefix(*state.Dumper)      {}
func (timerTask) Compare(state.Task) (_, _ bool) { return false, false }
func (timerTask) IsAheadOf(state.Task) bool      { return false }
func (timerTask) MayRun() bool                   { return true }
func (timerTask) SetDead(bool)                   {}

type goroutineTask struct{ *Goroutine }

// Task returns the goroutine as package state knows it.
func (g *Goroutine) Task() state.Task { return goroutineTask{g} }

// goroutineOf returns nil for the task of a timer.
func goroutineOf(task state.Task) *Goroutine {
	g, _ := task.(goroutineTask)
	return g.Goroutine
}

func (g goroutineTask) Site() *program.Site { return g.origin }
func (g goroutineTask) SetDead(isDead bool) { g.isDead = isDead }

func (g goroutineTask) MayRun() bool {
	if g.Leads || g.Works > 0 || g.Serves != nil || g.Calls != nil || g.lock != nil ||
		g.waitsForTimer() || g.isOperation() {
		return true
	} else if g.on != nil {
		return g.on.IsReached() || g.on == &inputs
	}
	for _, one := range g.cases {
		if c := one.channel; c != nil && (c.point.IsReached() || c.owner != nil) {
			return true
		}
	}
	return g.cases == nil
}

// Compare orders two goroutines by their open calls, with which their texts begin.
func (g goroutineTask) Compare(task state.Task) (isBefore, isKnown bool) {
	other := goroutineOf(task)
	if other == nil || g.Calls == nil || other.Calls == nil || g.Calls.Key == other.Calls.Key {
		return false, false
	}
	return g.Calls.quoted() < other.Calls.quoted(), true
}

// IsAheadOf sorts equal goroutines by their queue, so that a pool of workers has only one state.
func (g goroutineTask) IsAheadOf(task state.Task) (is bool) {
	other := goroutineOf(task)
	g.eachQueue(func(_ int, q queue) {
		is = is || other != nil && g.ticket < other.ticket && other.isIn(q)
	})
	return is
}

func (g goroutineTask) WritePrefix(d *state.Dumper) {
	if g.writeHead(d); g.Calls == nil && g.Serves == nil && g.thread.depth > 0 {
		d.Frame(state.Frame(*g.thread.frames[0]))
	}
}

func (g goroutineTask) Write(d *state.Dumper) {
	g.writeHead(d)
	for _, frame := range g.thread.frames[:g.thread.depth] {
		d.Frame(state.Frame(*frame))
		d.Put(",")
	}
	d.Close("],")
	cases := g.cases
	if g.stoppedBefore != "" {
		cases = g.pending
	}
	if len(cases) > 0 && !d.IsShallow() {
		d.Put(`"waits for":[`)
		for _, one := range cases {
			one.channel.write(d)
			if d.Put(","); one.isSend {
				d.Variable(&one.value)
				d.Put(",")
			}
		}
		d.Close("],")
	}
	d.Close("}")
}

// writeHead writes all that comes before the first frame.
func (g goroutineTask) writeHead(d *state.Dumper) {
	d.Put("{")
	g.Calls.write(d, `"calls":`)
	g.Serves.write(d, `"serves":`)
	g.writeClient(d)
	if index := lists.Index(live.preempted, g.Goroutine); index >= 0 {
		d.StringMember("delay", strconv.Itoa(index+1))
	}
	d.StringMember("before", g.stoppedBefore)
	if g.condQueue != nil { // The line alone does not say this, since Wait also waits for the lock.
		d.Put(`"needs a signal":true,`)
	}
	if g.Leads {
		d.Put(`"leads":true,`)
	}
	if g.startStep == 0 {
		d.Put(`"since the start":true,`)
	}
	if len(g.locks) > 0 {
		d.StringMember("locks", strconv.Itoa(len(g.locks)))
	}
	if g.sleep != nil {
		d.Put(`"sleeps":`)
		g.sleep.Timer.Write(d)
		d.Put(",")
	}
	d.Put(`"frames":[`)
}

func (c *Call) quoted() string {
	if c.quotedKey == "" {
		c.quotedKey = string(jsonbuf.String(nil, c.Key))
	}
	return c.quotedKey
}

func (c *Call) write(d *state.Dumper, key string) {
	if c != nil {
		d.Put(key)
		d.Put(c.quoted())
		d.Put(",")
	}
}
