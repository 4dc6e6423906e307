// Where rewritten code meets packages that run as they are.

package sched

import (
	"errors"
	"fmt"
	"net"
	"reflect"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"unsafe"

	"scrutineer/loggers"
)

func instead[F any](f F, call func(arguments []reflect.Value)) F {
	return reflect.MakeFunc(reflect.TypeOf(f), func(arguments []reflect.Value) []reflect.Value {
		call(arguments)
		return nil // the call never returns
	}).Interface().(F)
}

// Refused stands around a function that would reach the real system.
func Refused[F any](f F, why string) F {
	return instead(f, func([]reflect.Value) { Refuse(why) })
}

// RefusedValue stands around a field whose value we make up.
func RefusedValue[T any](value T, why string) T {
	Refuse(why)
	return value
}

// Guarded is Refused inside a dependency. While Go initialises it, the function merely fails.
func Guarded[F any](f F, why string) F {
	if me == loader || !ownGoroutines[realGoroutine()] {
		return f
	}
	return Refused(f, why)
}

// Watched stands around what may be a dial of a dependency. It refuses the error of a real one.
func Watched[F any](f F, why string) F {
	v := reflect.ValueOf(f)
	if v.Kind() != reflect.Func || v.IsNil() || v.Type().IsVariadic() || v.Type().NumOut() != 2 {
		return f
	}
	return reflect.MakeFunc(v.Type(), func(arguments []reflect.Value) []reflect.Value {
		results := v.Call(arguments)
		err, _ := results[1].Interface().(error)
		isReal := errors.Is(err, syscall.EMFILE) || errors.As(err, new(*net.DNSError))
		if isReal && ownGoroutines[realGoroutine()] && me != loader {
			Refuse(why)
		}
		return results
	}).Interface().(F)
}

// RefusedType stands around an interface whose method is refused for this type.
func RefusedType[T any](value T, name, why string) T {
	if t := reflect.TypeOf(value); t != nil && strings.TrimPrefix(t.String(), "*") == name {
		Refuse(why)
	}
	return value
}

// Wrapped stands around an interface that may hold a real type whose methods have a stand-in.
func Wrapped[Interface, Real, StandIn any](value Interface, wrap func(Real) StandIn) Interface {
	if held, ok := any(value).(Real); ok {
		if wrapped, fits := any(wrap(held)).(Interface); fits { // not so for a type parameter
			return wrapped
		}
	}
	return value
}

// Fatal stands around a logger's function that would end the process.
func Fatal[F any](f F, name string) F {
	return instead(f, func(arguments []reflect.Value) {
		var values []any
		for _, one := range arguments {
			if list, isVariadic := one.Interface().([]any); isVariadic {
				values = append(values, list...)
			} else {
				values = append(values, one.Interface())
			}
		}
		text := strings.TrimSpace(fmt.Sprintln(values...))
		if len(arguments) > 0 && arguments[0].Kind() == reflect.String && strings.HasSuffix(name, "f") {
			text = fmt.Sprintf(arguments[0].String(), values[1:]...)
		}
		Exit(name + ": " + strings.TrimSpace(text))
	})
}

var accompanied = map[reflect.Type][]string{}

// Accompany keeps the fields of a real type out of the state. The state has its companion instead,
// and the `settings` that are not zero: the fields that the stand-in reads again at each use.
func Accompany[Real any](settings ...string) {
	accompanied[reflect.TypeOf((*Real)(nil)).Elem()] = settings
}

func (d *dumper) companion(real reflect.Value, settings []string) {
	for _, name := range settings {
		if setting := real.FieldByName(name); !setting.IsZero() {
			d.put("{")
			d.member(name, setting)
			d.key("(rest)")
			defer d.put("}")
		}
	}
	d.copied(reflect.ValueOf(Live.companions[addressOf(real)]))
}

// Companion returns what a stand-in knows of a real value, such as a server, in this life.
func Companion[Known, Real any](of *Real) *Known {
	known, ok := Live.companions[unsafe.Pointer(of)].(*Known)
	if !ok {
		known = new(Known)
		Live.companions[unsafe.Pointer(of)] = known
	}
	return known
}

// What clocks and the like keep decides nothing in an election.
var opaque = regexp.MustCompile(
	`^(os|testing|regexp|reflect|flag|sync|time|math/rand(/v2)?)$|^internal/`)

func isRewritten(path string) bool {
	for _, p := range Packages {
		if p.Path == path {
			return true
		}
	}
	return false
}

func isLogger(path string) bool { return loggers.Has(path, isRewritten(path)) }

func isOpaque(path string) bool {
	return isLogger(path) || !isRewritten(path) && opaque.MatchString(path)
}

// IsCache says whether a generated message of protocol buffers fills this field by itself.
func IsCache(t reflect.Type, field string) bool {
	_, isMessage := reflect.PointerTo(t).MethodByName("ProtoMessage")
	return isMessage && (field == "state" || field == "sizeCache" || strings.HasPrefix(field, "XXX_"))
}

type callerKind int

const (
	otherCaller callerKind = iota + 1
	loggerCaller
	userCaller
)

var callerKinds = map[uintptr]callerKind{}

// IsLogging says whether a logger makes the present call, and not the user's code itself.
func IsLogging() bool {
	var counters [32]uintptr
	for _, counter := range counters[:runtime.Callers(2, counters[:])] {
		if callerKinds[counter] == 0 {
			callerKinds[counter] = kindAt(counter)
		}
		if kind := callerKinds[counter]; kind != otherCaller {
			return kind == loggerCaller
		}
	}
	return false
}

func kindAt(counter uintptr) callerKind {
	frame, _ := runtime.CallersFrames([]uintptr{counter}).Next()
	name, _, _ := strings.Cut(frame.Function, "[")
	last := strings.LastIndexByte(name, '/') + 1
	base, _, _ := strings.Cut(name[last:], ".")
	path := strings.ReplaceAll(name[:last]+base, "%2e", ".")
	if isLogger(path) {
		return loggerCaller
	} else if path == "main" || isRewritten(path) {
		return userCaller
	}
	return otherCaller
}
