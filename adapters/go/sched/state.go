// The state of a node: all that its roots, its globals, its timers and its goroutines reach.

package sched

import (
	"reflect"
	"sort"
	"strconv"
	"time"
	"unsafe"
)

var (
	// Roots has what the adapter holds of the node, by name.
	Roots []Global
	// LeftOut has the fields and variables that are no part of the state: "name" or "Type.name".
	LeftOut = map[string]bool{}
	// IsClockExact says whether the state has the time that each timer has left.
	IsClockExact bool
	// HasMetUnsafePointer is set by a dump, which cannot follow such a pointer.
	HasMetUnsafePointer bool

	stateDumper dumper // keeps its buffers
	dumps       int
)

// ExactMemory is the age up to which the exact clock tells time stamps apart.
const ExactMemory = time.Minute

// State returns the state as JSON, without some goroutines.
func State(without ...*Goroutine) string {
	stateDumper.everything(without)
	return string(stateDumper.text)
}

// A part is a goroutine or the timer of a function.
type part struct {
	goroutine *Goroutine
	timer     *Timer
	text      string   // of the part alone
	targets   []target // that it reaches beyond the roots
}

func (p part) site() *Site {
	if p.timer != nil {
		return p.timer.Site
	}
	return p.goroutine.born
}

func (d *dumper) everything(without []*Goroutine) []part {
	dumps++
	d.text, d.stamps, d.marks = d.text[:0], d.stamps[:0], dumps
	d.forget(0)
	d.put("{")
	d.roots(Packages)
	parts := d.liveParts(without)
	// A report on growth can then name the place.
	d.put(`"(goroutines)":{`)
	for i, one := range parts {
		if i == 0 || one.site() != parts[i-1].site() {
			d.key(one.site().name())
			d.put("[")
		}
		d.part(one)
		if d.put(","); i+1 == len(parts) || one.site() != parts[i+1].site() {
			d.close("],")
		}
	}
	d.close("},")
	d.ranks()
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
			d.member(root.Name, v)
			continue
		}
		frame := Live.closures[*(*unsafe.Pointer)(addressOf(v))]
		for i, address := range frame.variables {
			if name := frame.site.Names[i]; written[name] == nil {
				written[name] = address
				d.variable(name, address)
			} else if written[name] != address {
				d.variable(name+" of "+root.Name, address)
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
	for _, p := range packages {
		for _, global := range p.Globals {
			if !LeftOut[global.Name] {
				d.member("global "+p.ShortFolder+global.Name, reflect.ValueOf(global.Address).Elem())
			}
		}
	}
}

// Each part is written alone, to sort them. Together they then show what they share. A goroutine
// counts only if somebody else reaches what it waits for.
func (d *dumper) liveParts(without []*Goroutine) (parts []part) {
	add := func(one part) {
		one.text = one.site().name() + " " + d.alone(func() {
			known := len(d.targets)
			d.part(one)
			one.targets = append(one.targets, d.targets[known:]...)
		})
		parts = append(parts, one)
	}
	for _, t := range Live.timers {
		if t.f != nil {
			add(part{timer: t})
		}
	}
	open := append([]*Goroutine(nil), Live.all...)
	for _, g := range without {
		open = Without(open, g)
	}
	for known := -1; known < len(parts); {
		known = len(parts)
		for i := 0; i < len(open); i++ {
			if g := open[i]; g.mayWake() {
				add(part{goroutine: g})
				open = Without(open, g)
				i--
			}
		}
	}
	for _, g := range open {
		g.isDead = without == nil
	}
	sort.SliceStable(parts, func(i, j int) bool { return parts[i].text < parts[j].text })
	return parts
}

func (g *Goroutine) mayWake() bool {
	if g.Serves != "" || g.Calls != "" || g.lock != nil || g.waitsForTimer() {
		return true
	}
	if g.on != nil {
		return g.on.dump == dumps
	}
	for _, one := range g.cases {
		if c := one.channel; c != nil && (c.dump == dumps || c.owner != nil) {
			return true
		}
	}
	return g.cases == nil
}

func (d *dumper) part(one part) {
	if one.timer != nil {
		d.value(reflect.ValueOf(one.timer))
	} else {
		d.goroutine(one.goroutine)
	}
}

// outline is a cheap dump, which follows no pointer.
func (g *Goroutine) outline() string {
	outliner.text, outliner.stamps = outliner.text[:0], outliner.stamps[:0]
	outliner.goroutine(g)
	return string(outliner.text)
}

var outliner = dumper{isShallow: true}

func (d *dumper) goroutine(g *Goroutine) {
	d.put("{")
	d.note("calls", g.Calls)
	d.note("serves", g.Serves)
	for i, held := range Live.Held {
		if held == g {
			d.note("delay", strconv.Itoa(i+1))
		}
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
	for _, frame := range g.thread.frames[:g.thread.depth] {
		d.frame(frame)
		d.put(",")
	}
	d.close("],")
	if len(g.cases) > 0 && !d.isShallow {
		d.put(`"waits for":[`)
		for _, one := range g.cases {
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

func (d *dumper) frame(frame *Frame) {
	d.put("{")
	d.note("(at)", frame.site.name())
	for i, address := range frame.variables {
		d.variable(frame.site.Names[i], address)
	}
	d.close("}")
}

// It does not matter who shares a variable that never changes.
func (d *dumper) variable(name string, address any) {
	v := reflect.ValueOf(address)
	mayChange := name[0] == '&'
	if mayChange {
		name = name[1:]
	}
	if !mayChange || d.isShallow {
		v = v.Elem()
	}
	if len(LeftOut) == 0 || !LeftOut[name] {
		d.member(name, v)
	}
}

func (d *dumper) timer(t *Timer) {
	if !t.isActive {
		d.put(`"stopped"`)
		return
	}
	text := t.Site.Where + " " + t.Length.String()
	if Tick > 0 {
		text += ", " + d.timeLeft(t)
	} else if IsClockExact {
		text += ", due in " + (t.When - Live.Now).String()
	}
	d.text = AppendText(d.text, text)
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
		d.put(`{"ticks":` + strconv.Itoa(len(c.queue)) + `,"timer":`)
		d.timer(c.timer)
		if Tick > 0 { // a tick that waits in the channel says when it was sent
			d.put(`,"queue":`)
			d.elements(reflect.ValueOf(c.queue))
		}
	} else {
		d.put(`{"room":` + strconv.Itoa(c.room) + `,"queue":`)
		d.elements(reflect.ValueOf(c.queue))
	}
	if c.isClosed {
		d.put(`,"closed":true`)
	} else if c.owner != nil {
		d.put(`,"of":`)
		d.copied(reflect.ValueOf(c.owner))
	}
	d.put("}")
}

func (d *dumper) mark(m *Mark) {
	if d.marks > 0 {
		m.dump = d.marks
	}
}

// Each timeout lets more time pass than any timer lasts. So of a stamp in the past, only its order
// among the others matters.
func (d *dumper) stamp(t time.Duration) {
	if age := Live.Now - t; age <= 0 || IsClockExact && age < ExactMemory {
		d.put(`"` + distanceFromNow(age) + `"`)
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
