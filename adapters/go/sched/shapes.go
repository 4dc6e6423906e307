// What the dump has to know of a type. It is worked out once, since reflection on each value would
// take most of the time of a step.

package sched

import (
	"reflect"
	"strconv"
	"strings"
	"time"
	"unsafe"
)

type shape struct {
	t       reflect.Type
	kind    reflect.Kind
	size    uintptr
	pointer unsafe.Pointer // the type *t, as an interface has it
	key     string         // its name as the key of a member
	element *shape         // see elem

	fields  []field
	special func(d *dumper, at unsafe.Pointer)

	names     map[int64]string // of its constants, as JSON
	namesSeen int              // how many types had names then

	isSigned, isDuration bool
	isType               bool   // it is a reflect.Type
	hasSpecial           bool   // in itself, without following a pointer
	isPart               bool   // of some other value, or it is the type of a global
	bit, partBits        uint64 // one by chance; and those of itself and its parts, to rule parts out
	table                *table // of a map: free for the next dump; nil while it is in use
}

type field struct {
	*shape
	offset    uintptr
	name      string
	key       label
	omitsZero bool // so a new field of a stand-in leaves the states of stored checkpoints as they are
}

// An interface has a type, and the value or its address.
type interfaceWords struct{ of, data unsafe.Pointer }

func wordsOf(value any) interfaceWords { return *(*interfaceWords)(unsafe.Pointer(&value)) }

// shapes has them by the address of their type.
var shapes struct {
	all    map[unsafe.Pointer]*shape
	recent [512]struct {
		of    unsafe.Pointer
		shape *shape
	}
}

func forgetShapes() {
	shapes.all, labels.leftOut = map[unsafe.Pointer]*shape{}, -1
	for i := range shapes.recent {
		shapes.recent[i].of = nil
	}
}

// shapeIn returns the shape of a value that is not nil.
func shapeIn(value any) *shape {
	of := wordsOf(value).of
	recent := &shapes.recent[uintptr(of)>>5%uintptr(len(shapes.recent))]
	if recent.of != of {
		recent.of, recent.shape = of, shapeOf(reflect.TypeOf(value))
	}
	return recent.shape
}

func shapeOf(t reflect.Type) *shape {
	of := wordsOf(t).data
	if s := shapes.all[of]; s != nil {
		return s
	} else if shapes.all == nil {
		forgetShapes()
	}
	s := &shape{t: t, kind: t.Kind(), size: t.Size(), pointer: wordsOf(reflect.PointerTo(t)).data,
		key: string(AppendText(nil, t.String())) + ":", isDuration: t == durationType,
		isSigned: t.Kind() >= reflect.Int && t.Kind() <= reflect.Int64,
		isType:   t.Implements(reflect.TypeOf((*reflect.Type)(nil)).Elem())}
	s.bit = 1 << (len(shapes.all) % 64)
	shapes.all[of], s.partBits = s, s.bit
	if s.kind == reflect.Struct {
		s.addFields()
	} else if s.kind == reflect.Array {
		s.hasSpecial, s.partBits = s.elem().hasSpecial, s.bit|s.elem().partBits
	}
	return s
}

// elem returns the shape of what a pointer, an array, a slice or a map has.
func (s *shape) elem() *shape {
	if s.element == nil {
		s.findElement()
	}
	return s.element
}

func (s *shape) findElement() {
	s.element = shapeOf(s.t.Elem())
	if s.kind == reflect.Array || s.kind == reflect.Slice {
		s.element.isPart = true
	}
}

// valueAt returns a value that reflection may use freely. reflect.NewAt would look up a type.
func (s *shape) valueAt(at unsafe.Pointer) reflect.Value {
	words := interfaceWords{s.pointer, at}
	return reflect.ValueOf(*(*any)(unsafe.Pointer(&words))).Elem()
}

func (s *shape) addFields() {
	t := s.t
	if s.special = specialWriter(t); s.special != nil {
		s.hasSpecial = true
		return
	}
	for i := 0; i < t.NumField() && !isOpaque(t.PkgPath()); i++ {
		f := t.Field(i)
		isLeftOut := LeftOut[f.Name] || LeftOut[t.Name()+"."+f.Name] || IsCache(t, f.Name) ||
			LeftOut[t.PkgPath()+"."+t.Name()+"."+f.Name]
		if f.Name == "_" || f.Tag == `state:"-"` || isLeftOut {
			continue
		}
		part := shapeOf(f.Type)
		part.isPart, s.hasSpecial = true, s.hasSpecial || part.hasSpecial
		s.partBits |= part.partBits
		s.fields = append(s.fields, field{part, f.Offset, f.Name, keyLabel(f.Name),
			f.Tag == `state:"omitzero"`})
	}
}

// integerAt returns the bits of an unsigned number too.
func (s *shape) integerAt(at unsafe.Pointer) int64 {
	switch {
	case s.size == 8:
		return *(*int64)(at)
	case s.size == 4 && s.isSigned:
		return int64(*(*int32)(at))
	case s.size == 4:
		return int64(*(*uint32)(at))
	case s.size == 2 && s.isSigned:
		return int64(*(*int16)(at))
	case s.size == 2:
		return int64(*(*uint16)(at))
	case s.isSigned:
		return int64(*(*int8)(at))
	}
	return int64(*(*uint8)(at))
}

// A dump may come before all packages have named their constants.
func (s *shape) findNames() {
	s.namesSeen = len(names)
	for number, name := range names[s.t] {
		n, err := strconv.ParseInt(number, 10, 64)
		if err != nil {
			bits, _ := strconv.ParseUint(number, 10, 64)
			n = int64(bits)
		}
		if s.names == nil {
			s.names = map[int64]string{}
		}
		s.names[n] = string(AppendText(nil, name))
	}
}

func specialWriter(t reflect.Type) func(*dumper, unsafe.Pointer) {
	if t.PkgPath() == "sync/atomic" && strings.HasPrefix(t.Name(), "Pointer[") {
		pointer, _ := t.FieldByName("v")
		of := shapeOf(t.Field(0).Type.Elem()) // that field has the type [0]*T
		return func(d *dumper, at unsafe.Pointer) { d.write(of, unsafe.Add(at, pointer.Offset)) }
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
