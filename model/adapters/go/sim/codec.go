// Values as JSON and back, for messages and disks. Package encoding/json would not do: it follows
// tags that gob ignores, loses the type inside an interface, and skips a disk's private fields.

package sim

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"reflect"
	"sort"
	"strconv"
	"strings"
	"time"

	"scrutineer/sched"
)

var timeType = reflect.TypeOf(time.Time{})

type field struct {
	index    int
	name     string
	isPublic bool
}

var fieldLists = map[reflect.Type][]field{}

// A struct that encodes itself for gob, such as big.Int, goes with its private fields.
func fieldsOf(t reflect.Type) []field {
	all, isKnown := fieldLists[t]
	if isKnown {
		return all
	}
	_, encodesItself := reflect.PointerTo(t).MethodByName("GobEncode")
	for i := 0; i < t.NumField(); i++ {
		f := t.Field(i)
		kind := f.Type.Kind()
		isRuntime := strings.HasPrefix(f.Type.PkgPath(), "scrutineer/standin/")
		isData := kind != reflect.Chan && kind != reflect.Func && !sched.IsCache(t, f.Name)
		if f.Name != "_" && isData && !isRuntime {
			all = append(all, field{i, f.Name, f.IsExported() || encodesItself})
		}
	}
	fieldLists[t] = all
	return all
}

func closed(text []byte, bracket byte) []byte {
	return append(bytes.TrimSuffix(text, []byte(",")), bracket)
}

func appendKey(text []byte, name string) []byte { return append(sched.AppendText(text, name), ':') }

// encode appends the value. Only a disk has the private fields.
func encode(text []byte, v reflect.Value, isDisk bool) []byte {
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
	case v.Type() == timeType:
		return sched.AppendText(text, v.Interface().(time.Time).Format(time.RFC3339Nano))
	case kind == reflect.Struct:
		return closed(encodeFields(append(text, '{'), v, isDisk, ""), '}')
	case kind == reflect.Array || kind == reflect.Slice:
		return encodeList(text, sched.Addressable(v), isDisk)
	case kind == reflect.Map:
		return encodeMap(text, v, isDisk)
	case kind == reflect.Pointer:
		return encode(text, v.Elem(), isDisk)
	case kind == reflect.Interface && (v.IsNil() || v.Elem().Type() == reflect.TypeOf("")):
		return encode(text, v.Elem(), isDisk)
	case kind == reflect.Interface:
		typeNamed(v.Elem().Type().String()) // so that the sender's line is named, if it is unknown
		text = appendKey(append(text, '{'), v.Elem().Type().String())
		return append(encode(text, v.Elem(), isDisk), '}')
	}
	sched.Refuse("a message or a disk cannot hold a " + v.Type().String())
	return nil
}

// encodeFields writes the members without their brackets. The field Term becomes `termKey`.
func encodeFields(text []byte, v reflect.Value, isDisk bool, termKey string) []byte {
	v = sched.Addressable(v)
	for _, f := range fieldsOf(v.Type()) {
		if f.isPublic || isDisk {
			text = appendKey(text, keyOfField(f, termKey))
			text = append(encode(text, sched.Exposed(v.Field(f.index)), isDisk), ',')
		}
	}
	return text
}

func keyOfField(f field, termKey string) string {
	if termKey != "" && strings.EqualFold(f.name, "term") {
		return termKey
	}
	return f.name
}

func encodeList(text []byte, v reflect.Value, isDisk bool) []byte {
	if v.Type().Elem().Kind() == reflect.Uint8 {
		return sched.AppendText(text, string(v.Slice(0, v.Len()).Bytes()))
	}
	text = append(text, '[')
	for i := 0; i < v.Len(); i++ {
		text = append(encode(text, v.Index(i), isDisk), ',')
	}
	return closed(text, ']')
}

// A map is an object whose names are the JSON of its keys, unless these are plain strings.
func encodeMap(text []byte, v reflect.Value, isDisk bool) []byte {
	var members []string
	for next := v.MapRange(); next.Next(); {
		key := encode(nil, next.Key(), isDisk)
		if v.Type().Key().Kind() != reflect.String {
			key = sched.AppendText(nil, string(key))
		} else if key[0] != '"' {
			sched.Refuse("a message or a disk cannot hold a map whose keys are not UTF-8")
		}
		members = append(members, string(encode(append(key, ':'), next.Value(), isDisk)))
	}
	sort.Strings(members)
	return append(append(append(text, '{'), strings.Join(members, ",")...), '}')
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
		if !d.skipsZeros || target.IsZero() || !d.made(target.Type(), tree).IsZero() {
			d.fill(target, tree)
		}
	}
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
