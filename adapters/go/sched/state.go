// The state of a node: all that its roots, its globals, its timers and its goroutines reach.

package sched

import (
	"reflect"
	"sort"
	"strconv"
	"time"
	"unsafe"

	"scrutineer/choice"
)

var (
	// Roots has what the adapter holds of the node, by name.
	Roots []Global
	// LeftOut has the fields and variables that are no part of the state: "name" or "Type.name".
	LeftOut = map[string]bool{}
	// IsClockExact says whether the state has the time that each timer has left.
	IsClockExact bool
	// ForgetsLengths says that a timer has only the time that it has left, which is all that counts
	// with ticks. Stored checkpoints of sim.UseStore have its length too.
	ForgetsLengths bool
	// HasMetUnsafePointer is set by a dump, which cannot follow such a pointer.
	HasMetUnsafePointer bool

	stateDumper = dumper{isQuick: true} // keeps its buffers
	dumps       int
)

// ExactMemory is the age up to which the exact clock tells time stamps apart.
const ExactMemory = time.Minute

// State returns the state as JSON, without some goroutines.
func State(without ...*Goroutine) string { return string(StateBytes(without...)) }

// StateBytes returns the same text in a buffer that the next call overwrites.
func StateBytes(without ...*Goroutine) []byte {
	if LastDump.Parts = len(stateDumper.everything(without)); stateDumper.ties.hasAny {
		LastDump.Roots = 0
	} else {
		LastDump.Roots = stateDumper.rootsSize
	}
	return stateDumper.text
}

// An Outline says how the text of a state is made up.
type Outline struct {
	Roots int // the length of its beginning that no goroutine has a say in
	Parts int // how many goroutines and timers follow
}

// LastDump describes the last result of StateBytes.
var LastDump Outline

func (d *dumper) everything(without []*Goroutine) []part {
	dumps++
	d.marks, d.ties = dumps, ties{}
	empty := position{survey: d.position().survey}
	d.backTo(empty)
	parts := d.walk(without)
	if d.ties.hasAny {
		return d.walkWithoutTies(without, empty)
	}
	return parts
}

func (d *dumper) walk(without []*Goroutine) []part {
	d.put("{")
	d.roots(Packages)
	d.rootsSize = len(d.text)
	parts := d.liveParts(without)
	d.queues(parts)
	d.storedStamps()
	d.ranks()
	d.innerPointers(0)
	d.close("}")
	return parts
}

// The globals of other packages are mostly caches, which a trail need not show.
func rootsText() string {
	d := &dumper{}
	d.roots(Packages[len(Packages)-1:])
	return string(d.text)
}

// The variables that the adapter's functions capture come first, under their own names.
func (d *dumper) roots(packages []Package) {
	written := map[string]any{}
	for _, root := range Roots {
		v := reflect.ValueOf(root.Address).Elem()
		if v.Kind() != reflect.Func {
			d.key(root.Name)
			d.root(root.Address)
			continue
		}
		frame := Live.closures[*(*unsafe.Pointer)(addressOf(v))]
		for i, address := range frame.variables {
			if name := frame.site.Names[i]; written[name] == nil {
				written[name] = address
				d.variable(&textsOf(frame.site).variables[i], address)
			} else if written[name] != address {
				other := variableNamed(name + " of " + root.Name)
				d.variable(&other, address)
			}
		}
	}
	keys := make([]string, 0, len(Live.replacements))
	for key := range Live.replacements {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	for _, key := range keys {
		replacement := Live.replacements[key]
		d.member("("+key+")", reflect.ValueOf(&replacement).Elem())
	}
	d.listeners()
	if Live.HasHadTrouble {
		d.put(`"(a failure or a signal has come)":true,`)
	}
	for k := range packages {
		p := &packages[k]
		for i, key := range keysOfGlobals(p) {
			if key != "" {
				d.put(key)
				d.root(p.Globals[i].Address)
			}
		}
	}
}

func (d *dumper) root(address any) {
	s, at := shapeIn(address).elem(), wordsOf(address).data
	s.isPart = true
	d.notePlace(place{s, at, 1, isGlobal})
	d.write(s, at)
	d.put(",")
}

// outline is a cheap dump, which follows no pointer.
func (g *Goroutine) outline() string {
	outliner.text, outliner.stamps = outliner.text[:0], outliner.stamps[:0]
	outliner.goroutine(g)
	return string(outliner.text)
}

// winsTie compares what two goroutines with one outline point to. Their age may decide only where
// it follows from the state: if the start or this step has begun both.
func (g *Goroutine) winsTie(older *Goroutine) bool {
	if g.birthStep == 0 || older.birthStep == Live.number {
		return false
	}
	var own, other dumper
	own.goroutine(g)
	other.goroutine(older)
	return string(own.text) < string(other.text)
}

var outliner = dumper{isShallow: true}

// head writes what comes before the frames.
func (d *dumper) head(g *Goroutine) {
	d.put("{")
	d.call(`"calls":`, g.Calls)
	d.call(`"serves":`, g.Serves)
	for i, held := range Live.Held {
		if held == g {
			d.note("delay", strconv.Itoa(i+1))
		}
	}
	if !choice.IsOldEdition {
		d.note("before", g.stoppedBefore)
		if g.isInQueueOfMark { // after its signal, it waits for the lock at the same line
			d.put(`"needs a signal":true,`)
		}
	}
	if g.Leads {
		d.put(`"leads":true,`)
	}
	if g.birthStep == 0 {
		d.put(`"since the start":true,`)
	}
	if len(g.locks) > 0 {
		d.note("locks", strconv.Itoa(len(g.locks)))
	}
	if g.sleep != nil {
		d.put(`"sleeps":`)
		d.timer(g.sleep)
		d.put(",")
	}
	d.put(`"frames":[`)
}

func (d *dumper) goroutine(g *Goroutine) {
	d.head(g)
	for _, frame := range g.thread.frames[:g.thread.depth] {
		d.frame(*frame)
		d.put(",")
	}
	d.close("],")
	cases := g.cases
	if g.stoppedBefore != "" && !choice.IsOldEdition {
		cases = g.pending
	}
	if len(cases) > 0 && !d.isShallow {
		d.put(`"waits for":[`)
		for _, one := range cases {
			d.channel(one.channel)
			if d.put(","); one.isSend {
				d.value(reflect.ValueOf(&one.value).Elem())
				d.put(",")
			}
		}
		d.close("],")
	}
	d.close("}")
}

func (d *dumper) note(name, text string) {
	if text != "" {
		d.key(name)
		d.text = append(AppendText(d.text, text), ',')
	}
}

func (d *dumper) call(key, text string) {
	if text != "" {
		d.put(key)
		d.put(quotedCall(text))
		d.put(",")
	}
}

func (d *dumper) frame(frame Frame) {
	texts := textsOf(frame.site)
	d.label(&texts.head)
	for i, address := range frame.variables {
		d.variable(&texts.variables[i], address)
	}
	d.close("}")
}

// It does not matter who shares a variable that never changes.
func (d *dumper) variable(v *variable, address any) {
	if v.key.text == "" {
		return
	}
	d.label(&v.key)
	if s, at := shapeIn(address), wordsOf(address).data; !v.mayChange || d.isShallow {
		d.write(s.elem(), at)
	} else if d.mayFollow(s) {
		d.depth++
		d.pointee(s.elem(), at, isVariable)
		d.depth--
	}
	d.put(",")
}

func (d *dumper) timer(t *Timer) {
	if !t.isActive {
		d.put(`"stopped"`)
		return
	}
	var room [96]byte
	text := append(room[:0], t.Site.Where...)
	if t.repeats || !ForgetsLengths {
		text = appendDuration(append(text, ' '), t.Length)
	}
	if Tick > 0 {
		text = append(append(text, ", "...), d.timeLeft(t)...)
	} else if IsClockExact {
		text = appendDuration(append(text, ", due in "...), t.When-Live.Now)
	}
	d.text = AppendText(d.text, string(text))
}

func (d *dumper) channel(c *channel) {
	if c == nil {
		d.put("null")
		return
	}
	if d.isKnown(unsafe.Pointer(c), 0) {
		return
	}
	d.mark(&c.Mark)
	if c.timer != nil {
		d.text = strconv.AppendInt(append(d.text, `{"ticks":`...), int64(len(c.queue)), 10)
		d.put(`,"timer":`)
		d.timer(c.timer)
		if Tick > 0 { // a tick that waits in the channel says when it was sent
			d.put(`,"queue":`)
			d.queue(c)
		}
	} else {
		d.text = strconv.AppendInt(append(d.text, `{"room":`...), int64(c.room), 10)
		d.put(`,"queue":`)
		d.queue(c)
	}
	if c.isClosed {
		d.put(`,"closed":true`)
	} else if c.owner != nil {
		d.put(`,"of":`)
		d.copied(reflect.ValueOf(c.owner))
	}
	d.put("}")
}

func (d *dumper) queue(c *channel) {
	d.elements(shapeIn(&c.queue).elem().elem(), (*sliceWords)(unsafe.Pointer(&c.queue)).data,
		len(c.queue))
}

func (d *dumper) mark(m *Mark) {
	if d.marks > 0 {
		m.dump = d.marks
	}
}

// Each timeout lets more time pass than any timer lasts. So of a stamp in the past, only its order
// among the others matters.
func hasKnownAge(t time.Duration) bool {
	return t >= Live.Now || IsClockExact && Live.Now-t < ExactMemory
}

func (d *dumper) stamp(t time.Duration) {
	if hasKnownAge(t) {
		d.put(`"` + distanceFromNow(Live.Now-t) + `"`)
	} else {
		d.put(`"past"`)
		d.stamps = append(d.stamps, t)
	}
}

func distanceFromNow(age time.Duration) string {
	if age < 0 {
		return "now + " + (-age).String()
	} else if age > 0 {
		return "now - " + age.String()
	}
	return "now"
}

func (d *dumper) ranks() {
	if len(d.stamps) < 2 {
		return
	}
	d.put(`"(order of the past)":[`)
	for _, t := range d.stamps {
		earlier := 0
		for _, other := range d.stamps {
			if other < t {
				earlier++
			}
		}
		d.put(strconv.Itoa(earlier) + ",")
	}
	d.close("],")
}
