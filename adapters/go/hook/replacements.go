// This file implements sim.Replace. A key names a function, as in "example.node.send".

package hook

import (
	"reflect"

	"scrutineer/sched"
	"scrutineer/state"
)

// lasting holds the replacements from before sim.Main, which apply to all incarnations.
var lasting = map[string]any{}

// Replace lets `replacement` run instead of the function with this key. The second argument is the
// original function, and only makes the compiler compare the types.
func Replace[F any](key string, _, replacement F) {
	if sched.IsLoading() {
		lasting[key] = replacement
	} else {
		state.SetReplacement(key, replacement)
	}
}

// originalCall marks the next call of a replaced method, which must reach the method itself.
var originalCall struct {
	key string
	by  *sched.Goroutine
}

// Original wraps a method where its own replacement calls it.
func Original[F any](key string, method F) F {
	v := reflect.ValueOf(method)
	return reflect.MakeFunc(v.Type(), func(arguments []reflect.Value) []reflect.Value {
		originalCall.key, originalCall.by = key, sched.Me()
		defer func() { originalCall.by = nil }() // A call through an interface may reach another type.
		if v.Type().IsVariadic() {
			return v.CallSlice(arguments)
		}
		return v.Call(arguments)
	}).Interface().(F)
}

// Replacement returns the function that replaces the one with this key, or nil.
func Replacement(key string) any {
	if originalCall.by == sched.Me() && originalCall.key == key {
		originalCall.by = nil
		return nil
	} else if replacement := state.Replacement(key); replacement != nil {
		return replacement
	}
	return lasting[key]
}

// Replaced wraps a function that the adapter may replace.
func Replaced[F any](key string, f F) F {
	if replacement, ok := Replacement(key).(F); ok {
		return replacement
	}
	return f
}
