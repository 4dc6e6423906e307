package state

import (
	"reflect"
	"unsafe"

	"scrutineer/jsonbuf"
	"scrutineer/program"
)

// A typeInfo holds what the dump needs to know of a type. It is computed once for each type.
type typeInfo struct {
	t       reflect.Type
	kind    reflect.Kind
	size    uintptr
	pointer unsafe.Pointer // An interface that holds a *t has this type word.
	name    string         // States call the type by this name.
	key     string         // The key is the name, written as the key of a JSON member.
	element *typeInfo      // The method elem caches its result here.

	fields []field
	writer writer // If set, the writer runs instead of a dump of the fields.

	names        map[int64]string // Each constant of the type maps to its quoted name.
	packagesSeen int              // This many packages were registered when `names` was filled.

	isSigned, isDuration bool
	isType               bool // The type implements reflect.Type.
	hasWriter            bool // The type, or one of its fields or array elements, has a writer.
	isPart               bool // A field, an element or a global has this type.

	// Each type has one bit, which it may share with others. partBits adds the bits of its fields
	// and array elements. One AND can then show that a type does not contain another.
	bit, partBits uint64

	table *table // The next dump of a map reuses this buffer. It is nil while in use.
}

// A field is a field of a struct that has no tag `state:"-"`.
type field struct {
	*typeInfo
	offset uintptr
	name   string
	key    label
}

// interfaceWords is an interface in memory: its type, and its value or the address of that value.
type interfaceWords struct{ of, data unsafe.Pointer }

func wordsOf(value any) interfaceWords { return *(*interfaceWords)(unsafe.Pointer(&value)) }

// types caches each typeInfo by the address of Go's own description of the type.
var types struct {
	all    map[unsafe.Pointer]*typeInfo
	recent [512]struct {
		of   unsafe.Pointer
		info *typeInfo
	}
}

// dropCaches is called when the way to write a type or a variable changes.
func dropCaches() {
	types.all, labels = map[unsafe.Pointer]*typeInfo{}, newLabelCache()
	for i := range types.recent {
		types.recent[i].of = nil
	}
}

func init() { dropCaches() }

// typeIn returns the type of a value that is not nil.
func typeIn(value any) *typeInfo {
	of := wordsOf(value).of
	recent := &types.recent[uintptr(of)>>5%uintptr(len(types.recent))]
	if recent.of != of {
		recent.of, recent.info = of, typeOf(reflect.TypeOf(value))
	}
	return recent.info
}

func typeOf(t reflect.Type) *typeInfo {
	of := wordsOf(t).data
	if s := types.all[of]; s != nil {
		return s
	}
	s := &typeInfo{t: t, kind: t.Kind(), size: t.Size(), pointer: wordsOf(reflect.PointerTo(t)).data,
		name: t.String(), isDuration: t == durationType,
		isSigned: t.Kind() >= reflect.Int && t.Kind() <= reflect.Int64,
		isType:   t.Implements(reflect.TypeOf((*reflect.Type)(nil)).Elem())}
	s.key, s.bit = string(jsonbuf.Key(nil, s.name)), 1<<(len(types.all)%64)
	types.all[of], s.partBits = s, s.bit
	if s.kind == reflect.Struct {
		s.addFields()
	} else if s.kind == reflect.Array {
		s.hasWriter, s.partBits = s.elem().hasWriter, s.bit|s.elem().partBits
	}
	return s
}

// elem returns the element type of a pointer, an array, a slice or a map.
func (s *typeInfo) elem() *typeInfo {
	if s.element == nil {
		s.findElement()
	}
	return s.element
}

func (s *typeInfo) findElement() {
	s.element = typeOf(s.t.Elem())
	if s.kind == reflect.Array || s.kind == reflect.Slice {
		s.element.isPart = true
	}
}

// valueAt returns the value at an address. It is faster than reflect.NewAt, which looks up a type.
func (s *typeInfo) valueAt(at unsafe.Pointer) reflect.Value {
	words := interfaceWords{s.pointer, at}
	return reflect.ValueOf(*(*any)(unsafe.Pointer(&words))).Elem()
}

func (s *typeInfo) addFields() {
	t := s.t
	if s.writer = writerOf(t); s.writer != nil {
		s.hasWriter = true
		return
	}
	for i := 0; i < t.NumField() && !isOpaque(t.PkgPath()); i++ {
		f := t.Field(i)
		isLeftOut := leftOut[f.Name] || leftOut[t.Name()+"."+f.Name] || IsProtobufCache(t, f.Name) ||
			leftOut[t.PkgPath()+"."+t.Name()+"."+f.Name]
		if f.Name == "_" || f.Tag == `state:"-"` || isLeftOut {
			continue
		}
		part := typeOf(f.Type)
		part.isPart, s.hasWriter = true, s.hasWriter || part.hasWriter
		s.partBits |= part.partBits
		s.fields = append(s.fields, field{part, f.Offset, f.Name, keyLabel(f.Name)})
	}
}

// integerAt reads an integer of any size. A large uint64 comes out negative.
func (s *typeInfo) integerAt(at unsafe.Pointer) int64 {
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

// findNames runs again after each new package, because a dump may come while the process loads.
func (s *typeInfo) findNames() {
	s.packagesSeen = len(program.Packages)
	for value, name := range program.Constants(s.t) {
		if s.names == nil {
			s.names = map[int64]string{}
		}
		s.names[value] = string(jsonbuf.String(nil, name))
	}
}
