// Package hook has the functions that the rewriter wraps around the user's expressions, apart from
// concurrency and random numbers. They guard the real system, replace functions for the adapter,
// and show assignments in traces.
package hook

import (
	"errors"
	"fmt"
	"net"
	"reflect"
	"strings"
	"syscall"
	"time"

	"scrutineer/clock"
	"scrutineer/console"
	"scrutineer/node"
	"scrutineer/sched"
	"scrutineer/step"
)

func instead[F any](f F, call func(arguments []reflect.Value)) F {
	return reflect.MakeFunc(reflect.TypeOf(f), func(arguments []reflect.Value) []reflect.Value {
		call(arguments)
		return nil // The call never returns.
	}).Interface().(F)
}

// Refused wraps a function that would reach the real system. Calling the result refuses the code.
func Refused[F any](f F, why string) F {
	return instead(f, func([]reflect.Value) { sched.Refuse(why) })
}

// RefusedIfPatched is like Refused, for a function that the build with whole clients can run.
func RefusedIfPatched[F any](f F, why string) F {
	return instead(f, func([]reflect.Value) { sched.RefuseIf(node.OfPatch(why)) })
}

// RefusedField wraps a field whose value only a patched client makes up.
func RefusedField[T any](value T, why string) T {
	sched.RefuseIf(node.OfPatch(why))
	return value
}

// RefusedValue wraps a global whose value the simulation only makes up.
func RefusedValue[T any](value T, why string) T {
	sched.Refuse(why)
	return value
}

// Zero replaces the initial value of a global, if that cannot be computed.
func Zero[T any]() (zero T) { return zero }

// Guarded is like Refused, for a dependency that is not rewritten. While the process loads, or in
// one of the dependency's own goroutines, the real function runs, under the kernel's limits.
func Guarded[F any](f F, why string) F {
	if sched.IsLoading() || !sched.IsScheduled() {
		return f
	}
	return Refused(f, why)
}

// Watched wraps a function of a dependency that may dial. It refuses the code if the function's
// error shows that it has tried to open a real connection.
func Watched[F any](f F, why string) F {
	v := reflect.ValueOf(f)
	if v.Kind() != reflect.Func || v.IsNil() || v.Type().IsVariadic() || v.Type().NumOut() != 2 {
		return f
	}
	return reflect.MakeFunc(v.Type(), func(arguments []reflect.Value) (results []reflect.Value) {
		if !sched.IsScheduled() || sched.IsLoading() {
			return v.Call(arguments)
		}
		console.WithoutSockets(func() { results = v.Call(arguments) })
		err, _ := results[1].Interface().(error)
		if errors.Is(err, syscall.EMFILE) || errors.As(err, new(*net.DNSError)) {
			sched.Refuse(why)
		}
		return results
	}).Interface().(F)
}

// RefusedType wraps an interface whose method must not run for the type with this name.
func RefusedType[T any](value T, name, why string) T {
	if t := reflect.TypeOf(value); t != nil && strings.TrimPrefix(t.String(), "*") == name {
		sched.Refuse(why)
	}
	return value
}

// Wrapped wraps an interface that may hold a real type whose methods have a stand-in.
func Wrapped[Interface, Real, StandIn any](value Interface, wrap func(Real) StandIn) Interface {
	if held, ok := any(value).(Real); ok {
		if wrapped, fits := any(wrap(held)).(Interface); fits { // A type parameter may not fit.
			return wrapped
		}
	}
	return value
}

// Fatal wraps a logger's function that would end the process.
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
		sched.Exit(name + ": " + strings.TrimSpace(text))
	})
}

// Compared wraps each duration in a comparison, if the adapter uses a store. Code also compares
// durations to validate its settings, so one that does not fit the clock gets only a remark.
func Compared(length time.Duration) time.Duration {
	if err := clock.Current().CheckCompared(length); err != nil && sched.IsOutside() {
		node.Current.BoundOfView = err.Error()
	} else if err != nil {
		step.Bound(err.Error())
	}
	return length
}
