// This file writes each kind of Go value. It reads memory directly, because reflection on each
// value would take most of the time of a step.

package state

import (
	"bytes"
	"fmt"
	"reflect"
	"runtime"
	"strconv"
	"time"
	"unsafe"

	"scrutineer/node"
	"scrutineer/program"
)

func addressOf(v reflect.Value) unsafe.Pointer { return unsafe.Pointer(v.UnsafeAddr()) }

// Exposed lets reflection use a value that came from a private field. The value needs an address.
func Exposed(v reflect.Value) reflect.Value {
	if v.CanInterface() {
		return v
	}
	return reflect.NewAt(v.Type(), addressOf(v)).Elem()
}

// Addressable returns the value, or a copy if it has no address.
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

// sliceWords is the beginning of a slice in memory.
type sliceWords struct {
	data   unsafe.Pointer
	length int
}

func (d *Dumper) write(s *typeInfo, at unsafe.Pointer) {
	switch kind := s.kind; {
	case kind == reflect.Bool:
		d.putBool(*(*bool)(at))
	case kind <= reflect.Uintptr:
		d.integer(s, at)
	case kind == reflect.Struct:
		d.fields(s, at)
	case kind == reflect.String:
		d.userString(*(*string)(at))
	case kind <= reflect.Complex128:
		d.float(s.valueAt(at))
	case kind == reflect.Array:
		d.elements(s.elem(), at, s.t.Len())
	case *(*unsafe.Pointer)(at) == nil:
		d.Put("null")
	case kind == reflect.Slice && (*sliceWords)(at).length == 0:
		d.elements(s.elem(), nil, 0)
	case d.mayFollow(s):
		d.depth++
		d.reference(s, at)
		d.depth--
	}
}

func (d *Dumper) putBool(is bool) {
	if is {
		d.Put("true")
	} else {
		d.Put("false")
	}
}

// mayFollow reports whether the dump follows a reference. If not, it writes a placeholder.
func (d *Dumper) mayFollow(s *typeInfo) bool {
	switch {
	case d.isShallow || d.depth == d.depthMax && d.depth > 0:
		d.Put(`"..."`)
	case d.depth > 20 && live.isTooDeep:
		d.Put("null") // Slices that contain each other would take exponential time.
	case d.depth == 90: // Scrutineer reads JSON down to 200 levels.
		live.isTooDeep = true
		node.MarkIf(node.InSearch("the state is nested too deeply in a " + s.name +
			"; name a field on the way there in sim.Main, to leave it out"))
		d.Put("null")
	default:
		return true
	}
	return false
}

func (d *Dumper) reference(s *typeInfo, at unsafe.Pointer) {
	address := *(*unsafe.Pointer)(at)
	switch s.kind {
	case reflect.Pointer:
		d.pointer(s.elem(), address)
	case reflect.Interface:
		d.boxed(s, at)
	case reflect.Slice:
		length := (*sliceWords)(at).length
		d.noteRegion(region{s.elem(), address, length, isList})
		d.elements(s.elem(), address, length)
	case reflect.Map:
		if !d.isKnown(address, 0) {
			d.entries(s, s.valueAt(at))
		}
	case reflect.Chan:
		scheduler.WriteChannel(d, s.valueAt(at))
	case reflect.Func:
		if frame, ok := live.closures[address]; !ok {
			d.PutString(runtime.FuncForPC(s.valueAt(at).Pointer()).Name())
		} else if !d.isKnown(address, 0) {
			d.Frame(frame)
		}
	default:
		hasMetUnsafePointer = true
		d.Put("true")
	}
}

// pointer writes a pointer as the value that it points to. It wraps a pointer to nil, which would
// otherwise look like a nil pointer.
func (d *Dumper) pointer(to *typeInfo, address unsafe.Pointer) {
	const wrap = `{"(points to)":`
	begin := len(d.text)
	d.pointee(to, address, isPointee)
	if to.kind == reflect.Struct || d.text[begin] != 'n' && to.kind != reflect.Pointer {
		return // A registered writer may write null for an empty struct.
	} else if text := d.text[begin:]; string(text) == "null" || bytes.HasPrefix(text, []byte(wrap)) {
		d.text = append(d.text[:begin], wrap+string(text)+"}"...)
	}
}

func (d *Dumper) pointee(s *typeInfo, address unsafe.Pointer, kind regionKind) {
	if s.size == 0 {
		d.Put("{}")
		return
	} else if d.isKnown(address, s.size) {
		return
	}
	d.noteRegion(region{s, address, 1, kind})
	if len(live.isPooled) == 0 || d.serial == 0 || !live.isPooled[address] {
		d.write(s, address)
		return
	}
	d.Put(`{"(in a pool)":`)
	d.write(s, address)
	d.Put("}")
}

// boxed writes the type and the value inside an interface. Inspections and registered writers may
// change a value, so they get a copy.
func (d *Dumper) boxed(s *typeInfo, at unsafe.Pointer) {
	box := s.valueAt(at)
	value := box.Interface()
	inner, data := typeIn(value), &(*interfaceWords)(at).data
	mayBeInline := inner.size == unsafe.Sizeof(at) && inner.kind > reflect.Complex128
	d.Put("{")
	d.Put(inner.key)
	switch kind := inner.kind; {
	case inner.isType:
		d.userString(value.(reflect.Type).String())
	case kind == reflect.Pointer || kind == reflect.Map || kind == reflect.Chan:
		d.write(inner, unsafe.Pointer(data))
	case d.writeBack != nil || inner.hasWriter || mayBeInline:
		d.contained(box.Elem(), box, reflect.Value{})
	default:
		d.write(inner, *data)
	}
	d.Put("}")
}

// contained writes a value of a map or of an interface. Go only hands out a copy of it, so an
// inspection that changes the copy has to store it back.
func (d *Dumper) contained(v, container, key reflect.Value) {
	if d.writeBack == nil {
		d.Value(v)
		return
	}
	copied, outer := Addressable(v), d.writeBack
	d.writeBack = func() {
		if key.IsValid() {
			container.SetMapIndex(key, copied)
		} else {
			Exposed(container).Set(copied)
		}
		outer()
	}
	d.Value(copied)
	d.writeBack = outer
}

var durationType = reflect.TypeOf(time.Second)

func (d *Dumper) integer(s *typeInfo, at unsafe.Pointer) {
	const timestampMin = 1e9 // No Unix time since 2001 is smaller.
	n := s.integerAt(at)
	if s.packagesSeen != len(program.Packages) {
		s.findNames()
	}
	if uint64(n) < 10 && s.names == nil {
		d.text = append(d.text, '0'+byte(n))
	} else if n >= timestampMin && !s.isDuration && times.WriteNumber(d, s.valueAt(at), n) {
		return
	} else if name := s.names[n]; name != "" {
		d.Put(name)
	} else if n >= 1e6 && s.isDuration {
		d.text = append(AppendDuration(append(d.text, '"'), time.Duration(n)), '"')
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

// AppendDuration appends a text like "1.5s". It caches the texts, because every dump of a node has
// the same few durations.
func AppendDuration(text []byte, length time.Duration) []byte {
	recent := &recentDurations[uint64(length)*0x9e3779b97f4a7c15>>59]
	if recent.length != length || recent.text == "" {
		recent.length, recent.text = length, length.String()
	}
	return append(text, recent.text...)
}

// float writes a string, because JSON has no NaN.
func (d *Dumper) float(v reflect.Value) { d.Put(`"` + fmt.Sprint(v) + `"`) }

// userString writes a string of the user's code, without the parts that would never repeat.
func (d *Dumper) userString(text string) {
	if text == "" {
		d.Put(`""`)
		return
	}
	if live.versions != nil {
		text = withoutVersions(text)
	}
	text, mayBeStored := times.Normalise(d, text)
	d.hasTimeInText = d.hasTimeInText || mayBeStored
	d.PutString(text)
}

func (d *Dumper) elements(s *typeInfo, first unsafe.Pointer, count int) {
	if s.kind == reflect.Uint8 {
		text := sliceWords{first, count}
		d.userString(*(*string)(unsafe.Pointer(&text)))
		return
	}
	d.Put("[")
	for i := 0; i < count; i++ {
		d.write(s, unsafe.Add(first, uintptr(i)*s.size))
		d.Put(",")
	}
	d.Close("]")
}

func (d *Dumper) fields(s *typeInfo, at unsafe.Pointer) {
	if s.writer != nil {
		s.writer(d, at)
		return
	}
	d.Put("{")
	for i := range s.fields {
		f := &s.fields[i]
		d.label(&f.key)
		d.write(f.typeInfo, unsafe.Add(at, f.offset))
		d.Put(",")
	}
	d.Close("}")
}
