// Values as JSON and back, for messages and disks. Package encoding/json would not do: it follows
// tags that gob ignores, loses the type inside an interface, and skips a disk's private fields.

package sim

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/netip"
	"reflect"
	"sort"
	"strconv"
	"strings"
	"time"
	"unsafe"

	"scrutineer/sched"
)

// These go as texts, since a copy of their private pointers would not be equal to the original.
var timeType, addressType = reflect.TypeOf(time.Time{}), reflect.TypeOf(netip.Addr{})

type field struct {
	index    int
	name     string
	key      string // the name as JSON, and a colon
	isPublic bool
	isTerm   bool
}

var fieldLists = map[reflect.Type][]field{}

var wholeTypes = map[reflect.Type]bool{} // see SendWhole

func encodesItself(t reflect.Type) bool {
	has := func(name string) bool {
		_, is := reflect.PointerTo(t).MethodByName(name)
		return is
	}
	return has("GobEncode") ||
		(has("MarshalBinary") || has("MarshalJSON") || has("MarshalText")) && !has("ProtoMessage")
}

// A struct that encodes itself, such as big.Int, goes with its private fields.
func fieldsOf(t reflect.Type) []field {
	all, isKnown := fieldLists[t]
	if isKnown {
		return all
	}
	isWhole := encodesItself(t) || wholeTypes[t]
	for i := 0; i < t.NumField(); i++ {
		f := t.Field(i)
		kind := f.Type.Kind()
		isRuntime := strings.HasPrefix(f.Type.PkgPath(), "scrutineer/standin/")
		isData := kind != reflect.Chan && kind != reflect.Func && !sched.IsCache(t, f.Name)
		if wholeTypes[t] && (f.Name == "service" || f.Name == "error" || f.Name == "in_reply_to") {
			f.Name += "_" // a body has members of our own with these names
		}
		if f.Name != "_" && isData && !isRuntime {
			all = append(all, field{i, f.Name, string(appendKey(nil, f.Name)),
				f.IsExported() || isWhole, strings.EqualFold(f.Name, "term")})
		}
	}
	fieldLists[t] = all
	return all
}

func closed(text []byte, bracket byte) []byte {
	if last := len(text) - 1; last >= 0 && text[last] == ',' {
		text = text[:last]
	}
	return append(text, bracket)
}

func appendKey(text []byte, name string) []byte { return append(sched.AppendText(text, name), ':') }

// An encoder knows the way from the whole value to the present part.
type encoder struct {
	isDisk bool // only a disk and a view have the private fields
	way    *stage
	owner  reflect.Type // of the innermost field
	field  string
}

// A stage is a pointer, a slice or a map on that way.
type stage struct {
	outer   *stage
	address unsafe.Pointer
	length  int
	kind    reflect.Type
	owner   reflect.Type
	field   string
}

// through follows a reference, and refuses a cycle.
func (e encoder) through(v reflect.Value) encoder {
	next := &stage{e.way, v.UnsafePointer(), 0, v.Type(), e.owner, e.field}
	if v.Kind() == reflect.Slice {
		next.length = v.Len()
	}
	for s := e.way; s != nil; s = s.outer {
		if s.address == next.address && s.kind == next.kind && s.length == next.length {
			sched.Refuse("a view, a disk or a message has a cycle of pointers through " +
				next.namesSince(s) + "; let the adapter pass a copy without it")
		}
	}
	e.way = next
	return e
}

func (s *stage) namesSince(first *stage) string {
	var names []string
	for ; s != first; s = s.outer {
		name := "a " + s.kind.String()
		if s.owner != nil {
			name = strings.TrimPrefix(s.owner.Name()+"."+s.field, ".")
		}
		names = append([]string{name}, sched.Without(names, name)...)
	}
	return strings.Join(names, " and ")
}

// A text that grows from nothing is copied many times.
var scratch []byte

// encode appends the value.
func encode(text []byte, v reflect.Value, isDisk bool) []byte {
	scratch = encoder{isDisk: isDisk}.value(scratch[:0], v)
	return append(text, scratch...)
}

// encodeFields writes the members without their brackets. The field Term becomes `termKey`.
func encodeFields(text []byte, v reflect.Value, isDisk bool, termKey string) []byte {
	scratch = encoder{isDisk: isDisk}.fields(scratch[:0], v, termKey)
	// The caller will add a few members.
	return append(append(make([]byte, 0, len(text)+len(scratch)+32), text...), scratch...)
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
		return sched.AppendText(text, strconv.FormatFloat(v.Float(), 'g', -1, 64))
	case kind == reflect.String:
		return sched.AppendText(text, v.String())
	case kind == reflect.Struct && v.Type() == timeType:
		return sched.AppendText(text, v.Interface().(time.Time).Format(time.RFC3339Nano))
	case kind == reflect.Struct && v.Type() == addressType:
		address, _ := v.Interface().(netip.Addr).MarshalText() // it never fails
		return sched.AppendText(text, string(address))
	case kind == reflect.Struct:
		return closed(e.fields(append(text, '{'), v, ""), '}')
	case kind == reflect.Array:
		return e.list(text, sched.Addressable(v))
	case kind == reflect.Slice:
		return e.list(text, v)
	case kind == reflect.Map && v.IsNil() && !e.isDisk && !sched.IsFirstEdition:
		return append(text, "null"...)
	case kind == reflect.Map:
		return e.through(v).entries(text, v)
	case kind == reflect.Pointer:
		return e.through(v).value(text, v.Elem())
	case kind == reflect.Interface && (v.IsNil() || v.Elem().Type() == reflect.TypeOf("")):
		return e.value(text, v.Elem())
	case kind == reflect.Interface:
		typeNamed(v.Elem().Type().String()) // so that the sender's line is named, if it is unknown
		text = appendKey(append(text, '{'), v.Elem().Type().String())
		return append(e.value(text, v.Elem()), '}')
	}
	sched.Refuse("a message or a disk cannot hold a " + v.Type().String())
	return nil
}

func (e encoder) fields(text []byte, v reflect.Value, termKey string) []byte {
	v, e.owner = sched.Addressable(v), v.Type()
	for _, f := range fieldsOf(v.Type()) {
		if e.field = f.name; f.isPublic || e.isDisk {
			if f.isTerm && termKey != "" {
				text = appendKey(text, termKey)
			} else {
				text = append(text, f.key...)
			}
			text = append(e.value(text, sched.Exposed(v.Field(f.index))), ',')
		}
	}
	return text
}

func keyOfField(f field, termKey string) string {
	if f.isTerm && termKey != "" {
		return termKey
	}
	return f.name
}

func (e encoder) list(text []byte, v reflect.Value) []byte {
	if v.Type().Elem().Kind() == reflect.Uint8 {
		raw := v.Bytes()
		return sched.AppendText(text, *(*string)(unsafe.Pointer(&raw)))
	} else if v.Kind() == reflect.Slice && v.Len() > 0 {
		e = e.through(v)
	}
	text = append(text, '[')
	for i := 0; i < v.Len(); i++ {
		text = append(e.value(text, v.Index(i)), ',')
	}
	return closed(text, ']')
}

// A map is an object whose names are the JSON of its keys, unless these are plain strings.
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
			text = sched.AppendText(text[:first], string(text[first:]))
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
	return closed(text, '}')
}

var typesByName = map[string]reflect.Type{}

// Another process may get the message, so a type has to be known before any value of it is.
func typeNamed(name string) reflect.Type {
	if len(typesByName) == 0 {
		all := []any{new(bool), new(string), new(int), new(int8), new(int16), new(int32), new(int64),
			new(uint), new(uint8), new(uint16), new(uint32), new(uint64), new(float32), new(float64),
			new(any), new(time.Time), new(time.Duration), new(struct{})}
		for _, p := range sched.Packages {
			all = append(all, p.Types...)
		}
		for _, pointer := range all {
			typesByName[reflect.TypeOf(pointer).Elem().String()] = reflect.TypeOf(pointer).Elem()
		}
	}
	if t, isKnown := typesByName[name]; isKnown {
		return t
	} else if strings.HasPrefix(name, "*") {
		return reflect.PointerTo(typeNamed(name[1:]))
	} else if strings.HasPrefix(name, "[]") {
		return reflect.SliceOf(typeNamed(name[2:]))
	} else if key, value, _ := strings.Cut(name, "]"); strings.HasPrefix(name, "map[") {
		return reflect.MapOf(typeNamed(key[len("map["):]), typeNamed(value))
	}
	sched.Refuse("an interface in a message or on a disk holds a " + name +
		"; it may hold basic types, and types that a rewritten package declares at its top level")
	return nil
}

func parse(text []byte) (tree any) {
	reader := json.NewDecoder(bytes.NewReader(text))
	reader.UseNumber()
	if err := reader.Decode(&tree); err != nil {
		panic(err)
	}
	return tree
}

// A decoder fills a value from a parsed text. An empty slice arrives as nil, as with gob.
type decoder struct {
	isDisk     bool
	skipsZeros bool // as gob does, so a reply that is used twice keeps its old fields
	termKey    string
}

func (d decoder) into(pointer, tree any) {
	v := reflect.ValueOf(pointer)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		sched.Refuse(fmt.Sprintf("a reply or a disk needs a pointer to go into, not a %T", pointer))
	}
	d.value(v.Elem(), tree)
}

func textIn(tree any) string {
	if object, isBinary := tree.(map[string]any); isBinary {
		raw, _ := hex.DecodeString(object["hex"].(string))
		return string(raw)
	}
	return tree.(string)
}

func (d decoder) value(v reflect.Value, tree any) {
	defer func() {
		if sched.Recovered(recover()) != nil {
			sched.Refuse(fmt.Sprintf("a %v cannot take %v: the writer has another type", v.Type(), tree))
		}
	}()
	d.fill(v, tree)
}

func (d decoder) fill(v reflect.Value, tree any) {
	switch kind := v.Kind(); {
	case tree == nil:
		v.Set(reflect.Zero(v.Type()))
	case kind == reflect.Bool:
		v.SetBool(tree.(bool))
	case v.CanInt():
		number, _ := tree.(json.Number).Int64()
		v.SetInt(number)
	case v.CanUint():
		number, _ := strconv.ParseUint(string(tree.(json.Number)), 10, 64)
		v.SetUint(number)
	case v.CanFloat():
		number, _ := strconv.ParseFloat(tree.(string), 64)
		v.SetFloat(number)
	case kind == reflect.String:
		v.SetString(textIn(tree))
	case v.Type() == timeType:
		t, _ := time.Parse(time.RFC3339Nano, tree.(string))
		v.Set(reflect.ValueOf(t))
	case v.Type() == addressType:
		address, _ := netip.ParseAddr(tree.(string)) // "" is the zero value
		v.Set(reflect.ValueOf(address))
	case kind == reflect.Struct:
		d.fillFields(v, tree.(map[string]any))
	case kind == reflect.Array || kind == reflect.Slice:
		d.fillList(v, tree)
	case kind == reflect.Map:
		d.fillMap(v, tree.(map[string]any))
	case kind == reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		d.fill(v.Elem(), tree)
	default:
		typed, ok := tree.(map[string]any)
		if !ok || typed["hex"] != nil {
			typed = map[string]any{"string": tree}
		}
		for name, inner := range typed {
			v.Set(d.made(typeNamed(name), inner))
		}
	}
}

func (d decoder) made(t reflect.Type, tree any) reflect.Value {
	v := reflect.New(t).Elem()
	d.fill(v, tree)
	return v
}

func (d decoder) fillFields(v reflect.Value, members map[string]any) {
	termKey := d.termKey
	d.termKey = ""
	for _, f := range fieldsOf(v.Type()) {
		tree, isThere := members[keyOfField(f, termKey)]
		target := sched.Exposed(v.Field(f.index))
		if !isThere || !f.isPublic && !d.isDisk {
			continue
		}
		changesNothing := target.Kind() != reflect.Pointer && target.IsZero() // if it is omitted
		if !d.skipsZeros || changesNothing || !isOmitted(d.made(target.Type(), tree)) {
			d.fill(target, tree)
		}
	}
}

// Gob follows the pointers of a field, and then omits a zero unless it is a struct or an array.
func isOmitted(v reflect.Value) bool {
	for v.Kind() == reflect.Pointer && !v.IsNil() && !sched.IsFirstEdition {
		if v = v.Elem(); v.Kind() == reflect.Struct || v.Kind() == reflect.Array {
			return false
		}
	}
	return v.IsZero()
}

func (d decoder) fillList(v reflect.Value, tree any) {
	resize := func(length int) {
		if v.Kind() == reflect.Slice && length == 0 {
			v.Set(reflect.Zero(v.Type()))
		} else if v.Kind() == reflect.Slice {
			v.Set(reflect.MakeSlice(v.Type(), length, length))
		}
	}
	if v.Type().Elem().Kind() == reflect.Uint8 {
		raw := textIn(tree)
		resize(len(raw))
		copy(v.Slice(0, v.Len()).Bytes(), raw)
		return
	}
	resize(len(tree.([]any)))
	for i, element := range tree.([]any) {
		d.fill(v.Index(i), element)
	}
}

func (d decoder) fillMap(v reflect.Value, members map[string]any) {
	if v.IsNil() {
		v.Set(reflect.MakeMap(v.Type()))
	}
	for name, value := range members {
		var key any = name
		if v.Type().Key().Kind() != reflect.String {
			key = parse([]byte(name))
		}
		v.SetMapIndex(d.made(v.Type().Key(), key), d.made(v.Type().Elem(), value))
	}
}
