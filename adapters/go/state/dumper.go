// Package state writes the state of a node as JSON: all that its roots, its globals, its timers and
// its goroutines reach, private fields included.
//
// The search compares these texts. If two states had one text, it could miss a bug. If one state
// had many texts, it might never end.
//
// The package knows neither goroutines nor clocks. Higher packages plug in through writers.go.
package state

import (
	"reflect"
	"strconv"
	"time"
	"unsafe"

	"scrutineer/jsonbuf"
)

// A Dumper writes values as JSON. It numbers pointers in the order in which it meets them, so the
// text does not depend on addresses.
type Dumper struct {
	text []byte
	numbering
	past     []time.Duration // NotePast collects these times.
	findings []any           // Report collects these findings.
	ties     ties

	candidates []Task // The method liveTasks reuses this buffer.

	serial    int  // Dumps of the whole state are numbered. A dump of one value has 0.
	depth     int  // The dumper is following this many references.
	depthMax  int  // A limit of 0 allows any depth.
	isShallow bool // The dumper follows no reference.
	isPreview bool // The text that is being written will be dropped.
	isQuick   bool // Nobody reads the texts of single tasks.

	usesLeastAges bool
	writeBack     func() // Only an inspection sets this function; see WriteBack.

	rootsSize     int // The text before the tasks has this length.
	hasTimeInText bool
	hasDeadTasks  bool
}

// Put appends raw JSON.
func (d *Dumper) Put(text string) { d.text = append(d.text, text...) }

// PutString appends a quoted string, and does not look for timestamps in it.
func (d *Dumper) PutString(text string) { d.text = jsonbuf.String(d.text, text) }

// PutInt appends a number.
func (d *Dumper) PutInt(n int) { d.text = strconv.AppendInt(d.text, int64(n), 10) }

// Key appends the name of a member.
func (d *Dumper) Key(name string) { d.text = jsonbuf.Key(d.text, name) }

// Close ends an array or an object. Every element ends with a comma, and Close removes the last.
func (d *Dumper) Close(bracket string) {
	if last := len(d.text) - 1; d.text[last] == ',' {
		d.text = d.text[:last]
	}
	d.Put(bracket)
}

// Member appends a name, a value and a comma.
func (d *Dumper) Member(name string, v reflect.Value) {
	d.Key(name)
	d.Value(v)
	d.Put(",")
}

// StringMember appends a member with a plain string, unless the string is empty.
func (d *Dumper) StringMember(name, text string) {
	if text != "" {
		d.Key(name)
		d.text = append(jsonbuf.String(d.text, text), ',')
	}
}

// Value appends any value. The zero reflect.Value, which a nil interface yields, becomes null.
func (d *Dumper) Value(v reflect.Value) {
	if v.IsValid() {
		d.write(typeOf(v.Type()), addressOf(Addressable(v)))
	} else {
		d.Put("null")
	}
}

// Variable appends the variable at this address. The address itself gets no number.
func (d *Dumper) Variable(address any) { d.write(typeIn(address).elem(), wordsOf(address).data) }

// Values appends the elements of a list that the user's code cannot point into.
func (d *Dumper) Values(list *[]any) {
	d.elements(typeIn(list).elem().elem(), (*sliceWords)(unsafe.Pointer(list)).data, len(*list))
}

// IsKnown reports whether the dump has met this object before. If so, it appends a reference.
func (d *Dumper) IsKnown(address unsafe.Pointer) bool { return d.isKnown(address, 0) }

func (d *Dumper) isKnown(address unsafe.Pointer, size uintptr) bool {
	number, isOld := d.number(target{address, size})
	if isOld && number < len(references) {
		d.label(&references[number])
	} else if isOld {
		d.Put(`"same as `)
		d.text = append(strconv.AppendInt(d.text, int64(number), 10), '"')
	}
	return isOld
}

// IsShallow reports whether the dump omits all that lies behind references.
func (d *Dumper) IsShallow() bool { return d.isShallow }

// IsOfWholeState reports whether the dump writes a whole node, as opposed to a single value.
func (d *Dumper) IsOfWholeState() bool { return d.serial > 0 }

// A position says how far a dump has come.
type position struct {
	progress
	size, past, findings int
}

func (d *Dumper) position() position {
	return position{d.progress(), len(d.text), len(d.past), len(d.findings)}
}

// backTo undoes all that was written after the position. Wait points stay marked as reached.
func (d *Dumper) backTo(at position) {
	d.text, d.past, d.findings = d.text[:at.size], d.past[:at.past], d.findings[:at.findings]
	d.forget(at.progress)
}

// preview returns the text that `write` would append, and leaves the dump unchanged.
func (d *Dumper) preview(write func()) string {
	before, wasPreview := d.position(), d.isPreview
	d.isPreview = true
	write()
	text := string(d.text[before.size:])
	d.backTo(before)
	d.isPreview = wasPreview
	return text
}

// TextOf returns the JSON of a single value. It follows references down to depthMax, or all of
// them if depthMax is 0.
func TextOf(value any, depthMax int) string {
	d := &Dumper{depthMax: depthMax}
	d.Value(reflect.ValueOf(value))
	return string(d.text)
}
