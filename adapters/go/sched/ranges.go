// The hidden variables of range loops. Maps get an order.

package sched

import (
	"reflect"
	"sort"

	"scrutineer/choice"
)

// Range is what a range loop knows. It also serves for a temporary.
type Range struct {
	Over any
	Turn int

	entries []entry // of a map: those still to come
	last    entry   `state:"-"`
}

type entry struct{ key, value reflect.Value }

// Keep notes the operand of a loop.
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
	*r = Range{Over: over, entries: sortedEntries(original)}
	if len(r.entries) == 0 {
		return over
	}
	copied := reflect.MakeMapWithSize(original.Type(), len(r.entries))
	for _, one := range r.entries {
		copied.SetMapIndex(one.key, one.value)
	}
	return copied.Interface().(M)
}

// Next overwrites the variables of that loop with the next entry. A variable may be nil.
func (r *Range) Next(key, value any) (hasNext bool) {
	for !hasNext && len(r.entries) > 0 && reflect.ValueOf(r.Over).Len() > 0 {
		one := r.entries[0]
		r.entries = r.entries[1:]
		if now := reflect.ValueOf(r.Over).MapIndex(one.key); now.IsValid() {
			r.last, hasNext = entry{one.key, now}, true
		} else if one.key.Interface() != one.key.Interface() { // NaN, which only clear deletes
			r.last, hasNext = one, true
		}
	}
	if key != nil {
		reflect.ValueOf(key).Elem().Set(r.last.key)
	}
	if value != nil {
		reflect.ValueOf(value).Elem().Set(r.last.value)
	}
	return hasNext
}

func entriesOf(m reflect.Value) []entry {
	all := make([]entry, 0, m.Len())
	for next := m.MapRange(); next.Next(); {
		all = append(all, entry{next.Key(), next.Value()})
	}
	return all
}

func sortedEntries(m reflect.Value) []entry {
	all := entriesOf(m)
	new(dumper).sortEntries(m, all)
	if chance := realChance(); chance != nil {
		chance.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	} else if len(all) > 1 {
		meet(choice.MapOrder)
	}
	return all
}

// Keys that are neither numbers nor strings are sorted by their dumps, with those of their values.
func (d *dumper) sortEntries(m reflect.Value, all []entry) {
	if len(all) < 2 {
		return
	}
	less := func(a, b reflect.Value) bool { return a.String() < b.String() }
	switch key := all[0].key; {
	case key.CanInt():
		less = func(a, b reflect.Value) bool { return a.Int() < b.Int() }
	case key.CanUint():
		less = func(a, b reflect.Value) bool { return a.Uint() < b.Uint() }
	case key.Kind() != reflect.String:
		texts := map[entry]string{}
		for _, one := range all {
			texts[one] = d.alone(func() { d.entry(m, one) })
		}
		sort.Slice(all, func(i, j int) bool { return texts[all[i]] < texts[all[j]] })
		return
	}
	sort.Slice(all, func(i, j int) bool { return less(all[i].key, all[j].key) })
}

// ChannelRange is a loop over a channel.
type ChannelRange[T any] struct {
	over  <-chan T
	Value T `state:"-"`
}

// RangeChannel begins such a loop. The second result gives the loop's variable its type.
func RangeChannel[T any](over <-chan T) (r *ChannelRange[T], zero T) {
	return &ChannelRange[T]{over: over}, zero
}

// Next waits for the next value.
func (r *ChannelRange[T]) Next() (ok bool) {
	r.Value, ok = Receive(r.over).Both()
	return ok
}

var ofEntries = &Site{Where: "a loop over a map", Names: []string{"range"}}

// EachEntry calls f for the entries of a map in order, until it returns false.
func EachEntry[K, V any](over any, f func(K, V) bool) {
	frame := Enter()
	defer frame.Leave()
	r := Range{Over: over, entries: sortedEntries(reflect.ValueOf(over))}
	frame.At(ofEntries, &r)
	var key K
	var value V
	for len(r.entries) > 0 && r.Next(&key, &value) && f(key, value) {
	}
}
