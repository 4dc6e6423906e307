// Package codec turns the user's values into JSON and back, for messages, disks and views.
//
// encoding/json would not do: it follows tags that gob ignores, loses the type inside an interface,
// and skips the private fields of a disk.
package codec

import (
	"net/netip"
	"reflect"
	"strings"
	"time"

	"scrutineer/jsonbuf"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/state"
)

// These types travel as texts, because a copy of their private pointers would not equal the
// original.
var timeType, addressType = reflect.TypeOf(time.Time{}), reflect.TypeOf(netip.Addr{})

type field struct {
	index    int
	name     string
	key      string // The key is the quoted name and a colon.
	isPublic bool
	isTerm   bool
}

var fieldLists = map[reflect.Type][]field{}

var wholeTypes = map[reflect.Type]bool{}

// SendWhole makes messages carry the private fields of this struct too.
func SendWhole(t reflect.Type) {
	wholeTypes[t] = true
	delete(fieldLists, t)
}

func encodesItself(t reflect.Type) bool {
	has := func(name string) bool {
		_, is := reflect.PointerTo(t).MethodByName(name)
		return is
	}
	return has("GobEncode") ||
		(has("MarshalBinary") || has("MarshalJSON") || has("MarshalText")) && !has("ProtoMessage")
}

// fieldsOf returns the fields of a struct that hold data. If the struct encodes itself, as big.Int
// does, its private fields count as public.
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
		isData := kind != reflect.Chan && kind != reflect.Func && !state.IsProtobufCache(t, f.Name)
		if wholeTypes[t] && (f.Name == "service" || f.Name == "error" || f.Name == "in_reply_to") {
			f.Name += "_" // A body has members of our own with these names.
		}
		if f.Name != "_" && isData && !isRuntime {
			all = append(all, field{i, f.Name, string(jsonbuf.Key(nil, f.Name)),
				f.IsExported() || isWhole, strings.EqualFold(f.Name, "term")})
		}
	}
	fieldLists[t] = all
	return all
}

// HasMembers reports whether the type is a struct, or points to one, that becomes a JSON object.
func HasMembers(t reflect.Type) bool {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t != nil && t.Kind() == reflect.Struct && t != timeType
}

var typesByName = map[string]reflect.Type{}

// typeNamed finds the type of a value inside an interface. Another process may receive the message,
// so it knows only the types that all processes know from their start.
func typeNamed(name string) reflect.Type {
	if len(typesByName) == 0 {
		all := []any{new(bool), new(string), new(int), new(int8), new(int16), new(int32), new(int64),
			new(uint), new(uint8), new(uint16), new(uint32), new(uint64), new(float32), new(float64),
			new(any), new(time.Time), new(time.Duration), new(struct{})}
		for _, p := range program.Packages {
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
