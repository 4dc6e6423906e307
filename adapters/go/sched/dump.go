// Any value as JSON, private fields too. Pointers get numbers in the order of the walk.

package sched

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"runtime"
	"strconv"
	"time"
	"unicode/utf8"
	"unsafe"
)

type dumper struct {
	text []byte
	numbering
	stamps    []time.Duration
	marks     int     // what it writes into the marks that it reaches; 0: nothing
	isShallow bool    // it follows no pointer
	depth     int     // of pointers
	depthMax  int     // 0: none
	survey    *Survey // nil unless it takes one
	hidesBlur bool    // see StateAtLeastAges
	isAlone   bool    // the text will be dropped
	isQuick   bool    // nobody reads the texts of its parts
	rootsSize int     // of the text
	ties      ties

	hasStampInText bool // see storedStamps
}

func (d *dumper) put(text string) { d.text = append(d.text, text...) }
func (d *dumper) key(name string) { d.text = append(AppendText(d.text, name), ':') }

// Every element ends with a comma, and the bracket replaces the last one.
func (d *dumper) close(bracket string) {
	if last := len(d.text) - 1; d.text[last] == ',' {
		d.text = d.text[:last]
	}
	d.put(bracket)
}

func (d *dumper) member(name string, v reflect.Value) {
	d.key(name)
	d.value(v)
	d.put(",")
}

// isKnown writes a reference if the walk has been at this target.
func (d *dumper) isKnown(address unsafe.Pointer, size uintptr) bool {
	number, isOld := d.number(target{address, size})
	if isOld && number < len(references) {
		d.label(&references[number])
	} else if isOld {
		d.put(`"same as `)
		d.text = append(strconv.AppendInt(d.text, int64(number), 10), '"')
	}
	return isOld
}

// A position is how far a dump has come.
type position struct {
	reach
	size, stamps int
	survey       Survey
}

func (d *dumper) position() position {
	at := position{reach: d.reach(), size: len(d.text), stamps: len(d.stamps)}
	if d.survey != nil {
		at.survey = *d.survey
	}
	return at
}

// backTo leaves no trace of what came later, but marks.
func (d *dumper) backTo(at position) {
	d.text, d.stamps = d.text[:at.size], d.stamps[:at.stamps]
	if d.forget(at.reach); d.survey != nil {
		*d.survey = at.survey
	}
}

// alone returns what `write` would add, and takes it back.
func (d *dumper) alone(write func()) string {
	before, wasAlone := d.position(), d.isAlone
	d.isAlone = true
	write()
	text := string(d.text[before.size:])
	d.backTo(before)
	d.isAlone = wasAlone
	return text
}

func addressOf(v reflect.Value) unsafe.Pointer { return unsafe.Pointer(v.UnsafeAddr()) }

// Exposed lifts reflection's ban on what came from a private field. The value needs an address.
func Exposed(v reflect.Value) reflect.Value {
	if v.CanInterface() {
		return v
	}
	return reflect.NewAt(v.Type(), addressOf(v)).Elem()
}

// Addressable copies a value that has no address.
func Addressable(v reflect.Value) reflect.Value {
	if v.CanAddr() {
		return v
	}
	return copyOf(v)
}

func copyOf(v reflect.Value) reflect.Value {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	return copied
}

// copied also takes the value that a nil interface has.
func (d *dumper) copied(v reflect.Value) {
	if v.IsValid() {
		d.value(v)
	} else {
		d.put("null")
	}
}

func (d *dumper) value(v reflect.Value) { d.write(shapeOf(v.Type()), addressOf(Addressable(v))) }

type sliceWords struct {
	data   unsafe.Pointer
	length int
}

func (d *dumper) write(s *shape, at unsafe.Pointer) {
	switch kind := s.kind; {
	case kind == reflect.Bool:
		d.truth(*(*bool)(at))
	case kind <= reflect.Uintptr:
		d.integer(s, at)
	case kind == reflect.Struct:
		d.fields(s, at)
	case kind == reflect.String:
		d.words(*(*string)(at))
	case kind <= reflect.Complex128:
		d.float(s.valueAt(at))
	case kind == reflect.Array:
		d.elements(s.elem(), at, s.t.Len())
	case *(*unsafe.Pointer)(at) == nil:
		d.put("null")
	case kind == reflect.Slice && (*sliceWords)(at).length == 0:
		d.elements(s.elem(), nil, 0)
	case d.mayFollow(s):
		d.depth++
		d.reference(s, at)
		d.depth--
	}
}

func (d *dumper) truth(is bool) {
	if is {
		d.put("true")
	} else {
		d.put("false")
	}
}

// If not, it writes a text for what it leaves out.
func (d *dumper) mayFollow(s *shape) bool {
	switch {
	case d.isShallow || d.depth == d.depthMax && d.depth > 0:
		d.put(`"..."`)
	case d.depth > 20 && Live.Unsupported != "": // slices that hold each other have endless ways
		d.put("null")
	case d.depth == 90: // Scrutineer reads 200 levels
		Live.Unsupported = "the state is nested too deeply in a " + s.t.String() +
			"; name a field on the way there in sim.Main, to leave it out"
		d.put("null")
	default:
		return true
	}
	return false
}

func (d *dumper) reference(s *shape, at unsafe.Pointer) {
	address := *(*unsafe.Pointer)(at)
	switch s.kind {
	case reflect.Pointer:
		d.pointer(s.elem(), address)
	case reflect.Interface:
		d.boxed(s, at)
	case reflect.Slice:
		length := (*sliceWords)(at).length
		d.notePlace(place{s.elem(), address, length, isList})
		d.elements(s.elem(), address, length)
	case reflect.Map:
		if !d.isKnown(address, 0) {
			d.entries(s, s.valueAt(at))
		}
	case reflect.Chan:
		c := Live.channels[address]
		if c == nil {
			c = channelOf(s.valueAt(at))
		}
		d.channel(c)
	case reflect.Func:
		if frame, ok := Live.closures[address]; !ok {
			d.text = AppendText(d.text, runtime.FuncForPC(s.valueAt(at).Pointer()).Name())
		} else if !d.isKnown(address, 0) {
			d.frame(frame)
		}
	default:
		HasMetUnsafePointer = true
		d.put("true")
	}
}

// Most pointers need no text of their own. But one that leads to nil must differ from nil.
func (d *dumper) pointer(to *shape, address unsafe.Pointer) {
	const wrap = `{"(points to)":`
	begin := len(d.text)
	d.pointee(to, address, isPointee)
	if to.kind == reflect.Struct || d.text[begin] != 'n' && to.kind != reflect.Pointer {
		return // a special writer gives null for a struct that holds nothing
	} else if text := d.text[begin:]; string(text) == "null" || bytes.HasPrefix(text, []byte(wrap)) {
		d.text = append(d.text[:begin], wrap+string(text)+"}"...)
	}
}

func (d *dumper) pointee(s *shape, address unsafe.Pointer, kind placeKind) {
	if s.size == 0 {
		d.put("{}")
		return
	} else if d.isKnown(address, s.size) {
		return
	}
	d.notePlace(place{s, address, 1, kind})
	if len(isPooled) == 0 || d.marks == 0 || !isPooled[address] {
		d.write(s, address)
		return
	}
	d.put(`{"(in a pool)":`)
	d.write(s, address)
	d.put("}")
}

// boxed writes what an interface has. A survey and the special writers may change a value, so they
// get a copy.
func (d *dumper) boxed(s *shape, at unsafe.Pointer) {
	box := s.valueAt(at)
	value := box.Interface()
	inner, data := shapeIn(value), &(*interfaceWords)(at).data
	mayBeTheWord := inner.size == unsafe.Sizeof(at) && inner.kind > reflect.Complex128
	d.put("{")
	d.put(inner.key)
	switch kind := inner.kind; {
	case inner.isType:
		d.words(value.(reflect.Type).String())
	case kind == reflect.Pointer || kind == reflect.Map || kind == reflect.Chan:
		d.write(inner, unsafe.Pointer(data))
	case d.survey != nil || inner.hasSpecial || mayBeTheWord:
		d.contained(box.Elem(), box, reflect.Value{})
	default:
		d.write(inner, *data)
	}
	d.put("}")
}

func appendInteger(text []byte, v reflect.Value) []byte {
	if v.CanInt() {
		return strconv.AppendInt(text, v.Int(), 10)
	}
	return strconv.AppendUint(text, v.Uint(), 10)
}

var durationType = reflect.TypeOf(time.Second)

func (d *dumper) integer(s *shape, at unsafe.Pointer) {
	n := s.integerAt(at)
	if s.namesSeen != len(names) {
		s.findNames()
	}
	if uint64(n) < 10 && s.names == nil {
		d.text = append(d.text, '0'+byte(n))
	} else if unit := stampUnit(n); unit > 0 && !s.isDuration {
		if step := time.Second / time.Duration(unit); Tick > 0 {
			d.agingNumber(s.valueAt(at), n, step)
		} else {
			d.stamp(time.Duration(n-epoch*unit)*step + Live.Now%step)
		}
	} else if name := s.names[n]; name != "" {
		d.put(name)
	} else if n >= 1e6 && s.isDuration {
		d.text = append(appendDuration(append(d.text, '"'), time.Duration(n)), '"')
	} else if s.isSigned {
		d.text = strconv.AppendInt(d.text, n, 10)
	} else {
		d.text = strconv.AppendUint(d.text, uint64(n), 10)
	}
}

var recentDurations [32]struct {
	length time.Duration
	text   string
}

// A node has a few lengths of time, and each dump has them all.
func appendDuration(text []byte, length time.Duration) []byte {
	recent := &recentDurations[uint64(length)*0x9e3779b97f4a7c15>>59]
	if recent.length != length || recent.text == "" {
		recent.length, recent.text = length, length.String()
	}
	return append(text, recent.text...)
}

// JSON has no NaN.
func (d *dumper) float(v reflect.Value) { d.put(`"` + fmt.Sprint(v) + `"`) }

func (d *dumper) words(text string) {
	if text == "" {
		d.put(`""`)
		return
	}
	if Live.madeUp != nil {
		text = withoutMadeUp(text)
	}
	if d.survey != nil && HasStamp(text) {
		d.survey.Refusal = "the text in " + d.lastKey() + " has a timestamp, which cannot age " +
			"there; keep a time.Time, or name the field in sim.Main to leave it out"
	}
	if MovesStoredStamps() {
		text = d.withoutStoredStamps(text)
	}
	text, _ = WithoutStamps(text)
	d.text = AppendText(d.text, text)
}

func (d *dumper) elements(s *shape, first unsafe.Pointer, count int) {
	if s.kind == reflect.Uint8 {
		text := sliceWords{first, count}
		d.words(*(*string)(unsafe.Pointer(&text)))
		return
	}
	d.put("[")
	for i := 0; i < count; i++ {
		d.write(s, unsafe.Add(first, uintptr(i)*s.size))
		d.put(",")
	}
	d.close("]")
}

func (d *dumper) fields(s *shape, at unsafe.Pointer) {
	if s.special != nil {
		s.special(d, at)
		return
	}
	d.put("{")
	for i := range s.fields {
		f := &s.fields[i]
		if f.omitsZero && f.valueAt(unsafe.Add(at, f.offset)).IsZero() {
			continue
		}
		d.label(&f.key)
		d.write(f.shape, unsafe.Add(at, f.offset))
		d.put(",")
	}
	d.close("}")
}

// isPlain has the bytes that stand for themselves in JSON.
var isPlain = func() (is [256]bool) {
	for c := ' '; c < utf8.RuneSelf; c++ {
		is[c] = c != '"' && c != '\\'
	}
	return is
}()

// AppendText writes a string as JSON. JSON would turn all bytes that are not UTF-8 into the same
// character, so such a string becomes {"hex":"ff"}.
func AppendText(text []byte, s string) []byte {
	for i := 0; i < len(s); i++ {
		if !isPlain[s[i]] {
			return appendEscaped(text, s)
		}
	}
	return append(append(append(text, '"'), s...), '"')
}

// The usual case is a text of JSON, such as the body of a call. The library would take long for it.
func appendEscaped(text []byte, s string) []byte {
	quoted, copied := append(text, '"'), 0
	for i := 0; i < len(s); i++ {
		if c := s[i]; c == '"' || c == '\\' {
			quoted, copied = append(append(quoted, s[copied:i]...), '\\'), i
		} else if !isPlain[c] || c == '<' || c == '>' || c == '&' {
			return appendRare(text, s)
		}
	}
	return append(append(quoted, s[copied:]...), '"')
}

func appendRare(text []byte, s string) []byte {
	if utf8.ValidString(s) {
		quoted, _ := json.Marshal(s) // a string always has a text
		return append(text, quoted...)
	}
	const digits = "0123456789abcdef"
	text = append(text, `{"hex":"`...)
	for i := 0; i < len(s); i++ {
		text = append(text, digits[s[i]>>4], digits[s[i]&15])
	}
	return append(text, `"}`...)
}
