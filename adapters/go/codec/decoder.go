package codec

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"reflect"
	"strconv"
	"time"

	"scrutineer/jsonbuf"
	"scrutineer/sched"
	"scrutineer/state"
)

// A Decoder fills a value from parsed JSON. An empty slice arrives as nil, as it does with gob.
type Decoder struct {
	WithPrivate bool
	// SkipsZeros leaves a field as it is if the sender had a zero there. gob does that, so a reply
	// that is used twice keeps its old fields.
	SkipsZeros bool

	termKey string
}

// Into fills the variable behind the pointer. It refuses JSON that comes from another type.
func (d Decoder) Into(pointer, tree any) {
	v := reflect.ValueOf(pointer)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		sched.Refuse(fmt.Sprintf("a reply or a disk needs a pointer to go into, not a %T", pointer))
	}
	d.value(v.Elem(), tree)
}

// MembersInto is like Into, for a body that AppendMembers has written.
func (d Decoder) MembersInto(pointer any, members jsonbuf.Object) {
	d.termKey = "term"
	d.Into(pointer, members)
}

// CopyPublic returns a deep copy of what a message would carry of the value.
func CopyPublic(value any) any {
	copied := reflect.New(reflect.TypeOf(value)).Elem()
	Decoder{}.value(copied, jsonbuf.Parse(AppendPublic(nil, reflect.ValueOf(value))))
	return copied.Interface()
}

func (d Decoder) value(v reflect.Value, tree any) {
	defer func() {
		if sched.Recovered(recover()) != nil {
			sched.Refuse(fmt.Sprintf("a %v cannot take %v: the writer has another type", v.Type(), tree))
		}
	}()
	d.fill(v, tree)
}

func (d Decoder) fill(v reflect.Value, tree any) {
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
		v.SetString(jsonbuf.StringIn(tree))
	case v.Type() == timeType:
		t, _ := time.Parse(time.RFC3339Nano, tree.(string))
		v.Set(reflect.ValueOf(t))
	case v.Type() == addressType:
		address, _ := netip.ParseAddr(tree.(string)) // An empty text gives the zero address.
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

func (d Decoder) made(t reflect.Type, tree any) reflect.Value {
	v := reflect.New(t).Elem()
	d.fill(v, tree)
	return v
}

func keyOfField(f field, termKey string) string {
	if f.isTerm && termKey != "" {
		return termKey
	}
	return f.name
}

func (d Decoder) fillFields(v reflect.Value, members map[string]any) {
	termKey := d.termKey
	d.termKey = ""
	for _, f := range fieldsOf(v.Type()) {
		tree, isThere := members[keyOfField(f, termKey)]
		target := state.Exposed(v.Field(f.index))
		if !isThere || !f.isPublic && !d.WithPrivate {
			continue
		}
		// For a zero target, it does not matter whether the sender has omitted the field.
		changesNothing := target.Kind() != reflect.Pointer && target.IsZero()
		if !d.SkipsZeros || changesNothing || !isOmitted(d.made(target.Type(), tree)) {
			d.fill(target, tree)
		}
	}
}

// isOmitted imitates gob, which follows the pointers of a field, and then omits a zero unless it is
// a struct or an array.
func isOmitted(v reflect.Value) bool {
	for v.Kind() == reflect.Pointer && !v.IsNil() {
		if v = v.Elem(); v.Kind() == reflect.Struct || v.Kind() == reflect.Array {
			return false
		}
	}
	return v.IsZero()
}

func (d Decoder) fillList(v reflect.Value, tree any) {
	resize := func(length int) {
		if v.Kind() == reflect.Slice && length == 0 {
			v.Set(reflect.Zero(v.Type()))
		} else if v.Kind() == reflect.Slice {
			v.Set(reflect.MakeSlice(v.Type(), length, length))
		}
	}
	if v.Type().Elem().Kind() == reflect.Uint8 {
		raw := jsonbuf.StringIn(tree)
		resize(len(raw))
		copy(v.Slice(0, v.Len()).Bytes(), raw)
		return
	}
	resize(len(tree.([]any)))
	for i, element := range tree.([]any) {
		d.fill(v.Index(i), element)
	}
}

func (d Decoder) fillMap(v reflect.Value, members map[string]any) {
	if v.IsNil() {
		v.Set(reflect.MakeMap(v.Type()))
	}
	for name, value := range members {
		var key any = name
		if v.Type().Key().Kind() != reflect.String {
			key = jsonbuf.Parse([]byte(name))
		}
		v.SetMapIndex(d.made(v.Type().Key(), key), d.made(v.Type().Elem(), value))
	}
}
