// A range loop has hidden variables, which the state needs too. A loop over a map also needs an
// order that does not depend on Go's randomness.

package sched

import (
	"reflect"

	"scrutineer/program"
	"scrutineer/state"
)

// A Range holds the hidden variables of a range loop. The rewriter also uses one for a temporary
// value, such as the first result in `ask(a) + ask(b)`. States contain the names of the fields.
type Range struct {
	Over any
	Turn int // Turn counts the iterations.

	entries []state.Entry // These entries of a map are still to come.
	last    state.Entry   `state:"-"`
}

// Keep records the operand of a loop, or a temporary value, and returns it.
func Keep[T any](r *Range, over T) T {
	*r = Range{Over: over}
	return over
}

// Cleared forgets the value from the last time that the statement ran.
func (r *Range) Cleared() *Range {
	*r = Range{}
	return r
}

// RangeMap begins a loop over a map. The real loop runs over the copy that it returns. That gives
// the variables their types, which generics in Go 1.19 cannot do for keys of an interface type.
func RangeMap[M any](r *Range, over M) M {
	original := reflect.ValueOf(over)
	*r = Range{Over: over, entries: orderedEntries(original)}
	if len(r.entries) == 0 {
		return over
	}
	copied := reflect.MakeMapWithSize(original.Type(), len(r.entries))
	for _, one := range r.entries {
		copied.SetMapIndex(one.Key, one.Value)
	}
	return copied.Interface().(M)
}

// Next stores the next entry in the variables of that loop. Either address may be nil.
func (r *Range) Next(key, value any) (hasNext bool) {
	for !hasNext && len(r.entries) > 0 && reflect.ValueOf(r.Over).Len() > 0 {
		one := r.entries[0]
		r.entries = r.entries[1:]
		if now := reflect.ValueOf(r.Over).MapIndex(one.Key); now.IsValid() {
			r.last, hasNext = state.Entry{Key: one.Key, Value: now}, true
		} else if one.Key.Interface() != one.Key.Interface() {
			// The key is NaN, which only clear deletes.
			r.last, hasNext = one, true
		}
	}
	if key != nil {
		reflect.ValueOf(key).Elem().Set(r.last.Key)
	}
	if value != nil {
		reflect.ValueOf(value).Elem().Set(r.last.Value)
	}
	return hasNext
}

func orderedEntries(m reflect.Value) []state.Entry {
	all := state.SortedEntries(m)
	live.policy.orderEntries(all)
	return all
}

// A ChannelRange is a loop over a channel.
type ChannelRange[T any] struct {
	over  <-chan T
	Value T `state:"-"`
}

// RangeChannel begins a loop over a channel. The second result gives the loop's variable its type.
func RangeChannel[T any](over <-chan T) (r *ChannelRange[T], zero T) {
	return &ChannelRange[T]{over: over}, zero
}

// Next waits for the next value.
func (r *ChannelRange[T]) Next() (ok bool) {
	r.Value, ok = Receive(r.over).Both()
	return ok
}

var ofEntries = &program.Site{Where: "a loop over a map", Names: []string{"range"}}

// EachEntry calls f for the entries of a map in the order of a range loop, until f returns false.
func EachEntry[K, V any](over any, f func(K, V) bool) {
	frame := Enter()
	defer frame.Leave()
	r := Range{Over: over, entries: orderedEntries(reflect.ValueOf(over))}
	frame.At(ofEntries, &r)
	var key K
	var value V
	for len(r.entries) > 0 && r.Next(&key, &value) && f(key, value) {
	}
}
