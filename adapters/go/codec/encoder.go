package codec

import (
	"net/netip"
	"reflect"
	"sort"
	"strconv"
	"strings"
	"time"
	"unsafe"

	"scrutineer/jsonbuf"
	"scrutineer/lists"
	"scrutineer/sched"
	"scrutineer/state"
)

// An encoder knows the path from the whole value to the part that it is writing.
type encoder struct {
	withPrivate bool
	path        *reference
	depth       int          // The path has this many references.
	owner       reflect.Type // This struct declares the innermost field.
	field       string
}

// A reference is a pointer, a slice or a map on that path.
type reference struct {
	outer   *reference
	address unsafe.Pointer
	length  int
	kind    reflect.Type
	owner   reflect.Type
	field   string
}

// references has one element for each depth, which all paths reuse.
var references []*reference

// through follows a reference, and refuses a cycle.
func (e encoder) through(v reflect.Value) encoder {
	if e.depth == len(references) {
		references = append(references, new(reference))
	}
	next := references[e.depth]
	*next = reference{e.path, v.UnsafePointer(), 0, v.Type(), e.owner, e.field}
	if v.Kind() == reflect.Slice {
		next.length = v.Len()
	}
	for s := e.path; s != nil; s = s.outer {
		if s.address == next.address && s.kind == next.kind && s.length == next.length {
			sched.Refuse("a view, a disk or a message has a cycle of pointers through " +
				next.namesSince(s) + "; let the adapter pass a copy without it")
		}
	}
	e.path, e.depth = next, e.depth+1
	return e
}

func (s *reference) namesSince(first *reference) string {
	var names []string
	for ; s != first; s = s.outer {
		name := "a " + s.kind.String()
		if s.owner != nil {
			name = strings.TrimPrefix(s.owner.Name()+"."+s.field, ".")
		}
		names = append([]string{name}, lists.Without(names, name)...)
	}
	return strings.Join(names, " and ")
}

// scratch is reused, because a text that grows from nothing is copied many times.
var scratch []byte

// AppendPublic appends a value as a message carries it, without its private fields.
func AppendPublic(text []byte, v reflect.Value) []byte {
	scratch = encoder{}.value(scratch[:0], v)
	return append(text, scratch...)
}

// AppendWhole appends a value with its private fields, for a disk or a view.
func AppendWhole(text []byte, v reflect.Value) []byte {
	scratch = encoder{withPrivate: true}.value(scratch[:0], v)
	return append(text, scratch...)
}

// AppendMembers appends the public fields of a struct to the body of a message, each with a comma.
// The field Term becomes "term", which is the name that Scrutineer looks for.
func AppendMembers(text []byte, v reflect.Value) []byte {
	const spare = 32 // The caller will add a few members.
	scratch = encoder{}.fields(scratch[:0], v, "term")
	return append(append(make([]byte, 0, len(text)+len(scratch)+spare), text...), scratch...)
}

// EachField calls `visit` with the JSON of each field of a struct, private ones too. The next call
// overwrites that text.
func EachField(v reflect.Value, visit func(name string, text []byte)) {
	v = state.Addressable(v)
	for _, f := range fieldsOf(v.Type()) {
		e := encoder{withPrivate: true, owner: v.Type(), field: f.name}
		scratch = e.value(scratch[:0], state.Exposed(v.Field(f.index)))
		visit(f.name, scratch)
	}
}

func (e encoder) value(text []byte, v reflect.Value) []byte {
	switch kind := v.Kind(); {
	case kind == reflect.Invalid:
		return append(text, "null"...)
	case kind == reflect.Bool:
		return strconv.AppendBool(text, v.Bool())
	case v.CanInt():
		return strconv.AppendInt(text, v.Int(), 10)
	case v.CanUint():
		return strconv.AppendUint(text, v.Uint(), 10)
	case v.CanFloat():
		return jsonbuf.String(text, strconv.FormatFloat(v.Float(), 'g', -1, 64))
	case kind == reflect.String:
		return jsonbuf.String(text, v.String())
	case kind == reflect.Struct && v.Type() == timeType:
		return jsonbuf.String(text, v.Interface().(time.Time).Format(time.RFC3339Nano))
	case kind == reflect.Struct && v.Type() == addressType:
		address, _ := v.Interface().(netip.Addr).MarshalText() // An address always marshals.
		return jsonbuf.String(text, string(address))
	case kind == reflect.Struct:
		return jsonbuf.Close(e.fields(append(text, '{'), v, ""), '}')
	case kind == reflect.Array:
		return e.list(text, state.Addressable(v))
	case kind == reflect.Slice:
		return e.list(text, v)
	case kind == reflect.Map && v.IsNil() && !e.withPrivate:
		return append(text, "null"...)
	case kind == reflect.Map:
		return e.through(v).entries(text, v)
	case kind == reflect.Pointer:
		return e.through(v).value(text, v.Elem())
	case kind == reflect.Interface && (v.IsNil() || v.Elem().Type() == reflect.TypeOf("")):
		return e.value(text, v.Elem())
	case kind == reflect.Interface:
		typeNamed(v.Elem().Type().String()) // Refuse an unknown type here, at the sender's line.
		text = jsonbuf.Key(append(text, '{'), v.Elem().Type().String())
		return append(e.value(text, v.Elem()), '}')
	}
	sched.Refuse("a message or a disk cannot hold a " + v.Type().String())
	return nil
}

func (e encoder) fields(text []byte, v reflect.Value, termKey string) []byte {
	v, e.owner = state.Addressable(v), v.Type()
	for _, f := range fieldsOf(v.Type()) {
		if e.field = f.name; f.isPublic || e.withPrivate {
			if f.isTerm && termKey != "" {
				text = jsonbuf.Key(text, termKey)
			} else {
				text = append(text, f.key...)
			}
			text = append(e.value(text, state.Exposed(v.Field(f.index))), ',')
		}
	}
	return text
}

func (e encoder) list(text []byte, v reflect.Value) []byte {
	if v.Type().Elem().Kind() == reflect.Uint8 {
		raw := v.Bytes()
		return jsonbuf.String(text, *(*string)(unsafe.Pointer(&raw)))
	} else if v.Kind() == reflect.Slice && v.Len() > 0 {
		e = e.through(v)
	}
	text = append(text, '[')
	for i := 0; i < v.Len(); i++ {
		text = append(e.value(text, v.Index(i)), ',')
	}
	return jsonbuf.Close(text, ']')
}

// entries writes a map as a sorted object. A key that is not a string becomes its own JSON, quoted.
func (e encoder) entries(text []byte, v reflect.Value) []byte {
	begin := len(text) + 1
	text = append(text, '{')
	ends := make([]int, 0, 8)
	key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
	for next := v.MapRange(); next.Next(); ends = append(ends, len(text)-begin) {
		key.SetIterKey(next)
		value.SetIterValue(next)
		first := len(text)
		if text = e.value(text, key); key.Kind() != reflect.String {
			text = jsonbuf.String(text[:first], string(text[first:]))
		} else if text[first] != '"' {
			sched.Refuse("a message or a disk cannot hold a map whose keys are not UTF-8")
		}
		text = e.value(append(text, ':'), value)
	}
	if len(ends) < 2 {
		return append(text, '}')
	}
	unsorted, members, first := string(text[begin:]), make([]string, len(ends)), 0
	for i, end := range ends {
		members[i], first = unsorted[first:end], end
	}
	sort.Strings(members)
	text = text[:begin]
	for _, one := range members {
		text = append(append(text, one...), ',')
	}
	return jsonbuf.Close(text, '}')
}
