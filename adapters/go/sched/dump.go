// Any value as JSON, private fields too. Pointers get numbers in the order of the walk.

package sched

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
	"unsafe"
)

type dumper struct {
	text      []byte
	numbers   map[target]int
	targets   []target // by number
	stamps    []time.Duration
	marks     int     // what it writes into the marks that it reaches; 0: nothing
	isShallow bool    // it follows no pointer
	depth     int     // of pointers
	depthMax  int     // 0: none
	survey    *Survey // nil unless it takes one
	hidesBlur bool    // see StateAtLeastAges
}

type target struct {
	address unsafe.Pointer
	size    uintptr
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
	if number, ok := d.numbers[target{address, size}]; ok {
		d.text = append(strconv.AppendInt(append(d.text, `"same as `...), int64(number), 10), '"')
		return true
	}
	if d.numbers == nil {
		d.numbers = map[target]int{}
	}
	d.numbers[target{address, size}] = len(d.targets)
	d.targets = append(d.targets, target{address, size})
	return false
}

func (d *dumper) forget(kept int) {
	for _, one := range d.targets[kept:] {
		delete(d.numbers, one)
	}
	d.targets = d.targets[:kept]
}

// alone returns what `write` would add, and leaves no trace of it but marks.
func (d *dumper) alone(write func()) string {
	size, targets, stamps := len(d.text), len(d.targets), len(d.stamps)
	if d.survey != nil {
		defer func(before Survey) { *d.survey = before }(*d.survey)
	}
	write()
	text := string(d.text[size:])
	d.text, d.stamps = d.text[:size], d.stamps[:stamps]
	d.forget(targets)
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
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	return copied
}

// copied writes a value that may have no address.
func (d *dumper) copied(v reflect.Value) {
	switch v.Kind() {
	case reflect.Invalid:
		d.put("null")
	case reflect.Struct, reflect.Array, reflect.Func:
		d.value(Addressable(v))
	default:
		d.value(v)
	}
}

func (d *dumper) value(v reflect.Value) {
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		d.text = strconv.AppendBool(d.text, v.Bool())
	case kind <= reflect.Uintptr:
		d.integer(v)
	case kind <= reflect.Complex128:
		d.put(`"` + fmt.Sprint(v) + `"`) // JSON has no NaN
	case kind == reflect.String:
		d.words(v.String())
	case kind == reflect.Struct:
		d.fields(v)
	case kind == reflect.Array || kind == reflect.Slice && v.Len() == 0 && !v.IsNil():
		d.elements(v)
	case v.IsNil():
		d.put("null")
	case d.isShallow || d.depth == d.depthMax && d.depth > 0:
		d.put(`"..."`)
	case d.depth > 20 && Live.Unsupported != "": // slices that hold each other have endless ways
		d.put("null")
	case d.depth == 90: // Scrutineer reads 200 levels
		Live.Unsupported = "the state is nested too deeply in a " + v.Type().String() +
			"; name a field on the way there in sim.Main, to leave it out"
		d.put("null")
	default:
		d.depth++
		d.reference(v)
		d.depth--
	}
}

func (d *dumper) reference(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if size := v.Type().Elem().Size(); size == 0 {
			d.put("{}")
		} else if !d.isKnown(v.UnsafePointer(), size) {
			d.pointee(v)
		}
	case reflect.Interface:
		inner := Exposed(v).Elem()
		d.put("{")
		d.key(inner.Type().String())
		if t, isType := inner.Interface().(reflect.Type); isType {
			inner = reflect.ValueOf(t.String())
		}
		d.contained(inner, v, reflect.Value{})
		d.put("}")
	case reflect.Slice:
		d.elements(v)
	case reflect.Map:
		if !d.isKnown(v.UnsafePointer(), 0) {
			d.entries(Exposed(v))
		}
	case reflect.Chan:
		d.channel(channelOf(v))
	case reflect.Func:
		address := *(*unsafe.Pointer)(addressOf(v))
		if frame, ok := Live.closures[address]; !ok {
			d.text = AppendText(d.text, runtime.FuncForPC(v.Pointer()).Name())
		} else if !d.isKnown(address, 0) {
			d.frame(&frame)
		}
	default:
		HasMetUnsafePointer = true
		d.put("true")
	}
}

func appendInteger(text []byte, v reflect.Value) []byte {
	if v.CanInt() {
		return strconv.AppendInt(text, v.Int(), 10)
	}
	return strconv.AppendUint(text, v.Uint(), 10)
}

var durationType = reflect.TypeOf(time.Second)

func (d *dumper) integer(v reflect.Value) {
	var n int64
	if v.CanInt() {
		n = v.Int()
	} else {
		n = int64(v.Uint())
	}
	if unit := stampUnit(n); unit > 0 && v.Type() != durationType {
		if step := time.Second / time.Duration(unit); Tick > 0 {
			d.agingNumber(v, n, step)
		} else {
			d.stamp(time.Duration(n-epoch*unit)*step + Live.Now%step)
		}
		return
	}
	if name := NameOf(v); name != "" {
		d.text = AppendText(d.text, name)
	} else if n >= 1e6 && v.Type() == durationType {
		d.text = AppendText(d.text, time.Duration(n).String())
	} else {
		d.text = appendInteger(d.text, v)
	}
}

func (d *dumper) words(text string) {
	if d.survey != nil && HasStamp(text) {
		d.survey.Refusal = "the text in " + d.lastKey() + " has a time stamp, which cannot age " +
			"there; keep a time.Time, or name the field in sim.Main to leave it out"
	}
	text, _ = WithoutStamps(text)
	d.text = AppendText(d.text, text)
}

func (d *dumper) elements(v reflect.Value) {
	if v.Type().Elem().Kind() == reflect.Uint8 {
		d.words(string(v.Slice(0, v.Len()).Bytes()))
		return
	}
	d.put("[")
	for i := 0; i < v.Len(); i++ {
		d.value(v.Index(i))
		d.put(",")
	}
	d.close("]")
}

func (d *dumper) entries(m reflect.Value) {
	all := entriesOf(m)
	d.sortEntries(m, all)
	kind := m.Type().Key().Kind()
	isObject := kind == reflect.String || kind == reflect.Int
	for _, one := range all {
		isObject = isObject && (kind == reflect.Int || utf8.ValidString(one.key.String()))
	}
	if !isObject {
		d.put("[")
		for _, one := range all {
			d.entry(m, one)
			d.put(",")
		}
		d.close("]")
		return
	}
	d.put("{")
	for _, one := range all {
		if kind == reflect.Int {
			d.key(strconv.FormatInt(one.key.Int(), 10))
		} else {
			d.key(one.key.String())
		}
		d.contained(one.value, m, one.key)
		d.put(",")
	}
	d.close("}")
}

func (d *dumper) entry(m reflect.Value, one entry) {
	d.put("[")
	d.copied(one.key)
	d.put(",")
	d.contained(one.value, m, one.key)
	d.put("]")
}

// A layout says how to write a struct.
type layout struct {
	fields  []field
	special func(d *dumper, at unsafe.Pointer)
}

type field struct {
	index     int
	key       string
	omitsZero bool // so a new field of a stand-in leaves the states of stored checkpoints as they are
}

var layouts = map[reflect.Type]*layout{}

func (d *dumper) fields(v reflect.Value) {
	l := layouts[v.Type()]
	if l == nil {
		l = layoutOf(v.Type())
		layouts[v.Type()] = l
	}
	if l.special != nil {
		l.special(d, addressOf(v))
		return
	}
	d.put("{")
	for _, f := range l.fields {
		if f.omitsZero && v.Field(f.index).IsZero() {
			continue
		}
		d.put(f.key)
		d.value(v.Field(f.index))
		d.put(",")
	}
	d.close("}")
}

func layoutOf(t reflect.Type) *layout {
	l := &layout{special: specialWriter(t)}
	for i := 0; i < t.NumField() && !isOpaque(t.PkgPath()); i++ {
		f := t.Field(i)
		isLeftOut := LeftOut[f.Name] || LeftOut[t.Name()+"."+f.Name] || IsCache(t, f.Name)
		if f.Name != "_" && f.Tag != `state:"-"` && !isLeftOut {
			key := string(AppendText(nil, f.Name)) + ":"
			l.fields = append(l.fields, field{i, key, f.Tag == `state:"omitzero"`})
		}
	}
	return l
}

func specialWriter(t reflect.Type) func(*dumper, unsafe.Pointer) {
	if t.PkgPath() == "sync/atomic" && strings.HasPrefix(t.Name(), "Pointer[") {
		pointer, _ := t.FieldByName("v")
		of := t.Field(0).Type.Elem() // that field has the type [0]*T
		return func(d *dumper, at unsafe.Pointer) {
			d.value(reflect.NewAt(of, unsafe.Add(at, pointer.Offset)).Elem())
		}
	}
	if isRand(t) {
		return func(d *dumper, at unsafe.Pointer) { d.rand(t, at) }
	}
	if settings, ok := accompanied[t]; ok {
		return func(d *dumper, at unsafe.Pointer) { d.companion(reflect.NewAt(t, at).Elem(), settings) }
	}
	switch reflect.Zero(reflect.PointerTo(t)).Interface().(type) {
	case *Mark:
		return func(d *dumper, at unsafe.Pointer) {
			d.mark((*Mark)(at))
			d.put("0")
		}
	case *RWMutex:
		return func(d *dumper, at unsafe.Pointer) {
			if m := (*RWMutex)(at); m.isWritten {
				d.put(`"locked"`)
			} else {
				d.put(strconv.Itoa(len(m.owners)))
			}
		}
	case *Timer:
		return func(d *dumper, at unsafe.Pointer) {
			t := (*Timer)(at)
			if t.channel != nil {
				d.channel(t.channel)
				return
			}
			d.put("[")
			d.timer(t)
			d.put(",")
			d.value(reflect.ValueOf(&t.f).Elem())
			d.put("]")
		}
	case *Generator:
		return func(d *dumper, at unsafe.Pointer) { d.generator((*Generator)(at)) }
	case *Slot:
		return func(d *dumper, at unsafe.Pointer) { d.slot((*Slot)(at)) }
	case *entry:
		return func(d *dumper, at unsafe.Pointer) { d.copied((*entry)(at).key) }
	case *time.Time:
		return func(d *dumper, at unsafe.Pointer) {
			t := (*time.Time)(at)
			if Tick > 0 && t.IsZero() {
				d.put(`"the zero time"`)
			} else if isFixedDate(*t) {
				d.put(strconv.FormatInt(t.UnixMilli(), 10))
			} else if was := *t; Tick > 0 {
				d.agingStamp(t.Sub(time.Unix(epoch, 0)), func(by time.Duration) { *t = was.Add(by) })
			} else {
				d.stamp(t.Sub(time.Unix(epoch, 0)))
			}
		}
	}
	return nil
}

// AppendText writes a string as JSON. JSON would turn all bytes that are not UTF-8 into the same
// character, so such a string becomes {"hex":"ff"}.
func AppendText(text []byte, s string) []byte {
	for i := 0; i < len(s); i++ {
		if c := s[i]; c >= ' ' && c < utf8.RuneSelf && c != '"' && c != '\\' {
			continue
		}
		if !utf8.ValidString(s) {
			return append(append(append(text, `{"hex":"`...), hex.EncodeToString([]byte(s))...), `"}`...)
		}
		quoted, _ := json.Marshal(s) // a string always has a text
		return append(text, quoted...)
	}
	return append(append(append(text, '"'), s...), '"')
}
