// What a sync.Pool keeps.
//
// A real pool may drop any value, so ours keeps one, and the states stay finite. It prefers a value
// that has old contents, since that is what harms. A value that looks new is as good as none, so
// the state lacks it; else each reply would change its node. If the code still holds such a value,
// the state says so there.

package sched

import (
	"reflect"
	"strings"
	"unsafe"

	"scrutineer/choice"
)

// A Slot is the inside of a pool.
type Slot struct {
	value any
	fresh string // how a new value looks; empty before the first
}

var isPooled = map[unsafe.Pointer]bool{}

func init() {
	AtStart(func() {
		for address := range isPooled {
			delete(isPooled, address)
		}
	})
}

// A buffer is empty after Reset, and nil before its first use.
var withoutEmpty = strings.NewReplacer(`""`, "null", "[]", "null", "{}", "null")

func looksOf(value any) string {
	d := &dumper{}
	d.copied(reflect.ValueOf(value))
	return withoutEmpty.Replace(string(d.text))
}

func (s *Slot) isUsed() bool { return s.value != nil && looksOf(s.value) != s.fresh }

func (s *Slot) keep(value any) {
	if v := reflect.ValueOf(s.value); v.Kind() == reflect.Pointer {
		delete(isPooled, v.UnsafePointer())
	}
	if v := reflect.ValueOf(value); v.Kind() == reflect.Pointer {
		isPooled[v.UnsafePointer()] = true
	}
	s.value = value
}

// A view must not change the state, and the pools of the first edition kept nothing.
func bypassesPools() bool { return me == outside || IsFirstEdition }

// Put is Pool.Put.
func (s *Slot) Put(value any) {
	if value != nil && !bypassesPools() && (!s.isUsed() || looksOf(value) != s.fresh) {
		s.keep(value)
	}
}

// Get is Pool.Get. `create` may be nil.
func (s *Slot) Get(create func() any) (value any) {
	if value = s.value; value != nil && !bypassesPools() {
		if Live.Choices.Place != nil && s.isUsed() {
			meet(choice.PoolValue)
		}
		s.keep(nil)
		return value
	} else if create == nil {
		return nil
	}
	if value = create(); s.fresh == "" && !bypassesPools() {
		s.fresh = looksOf(value)
	}
	return value
}

// A pooled value often knows its pool, so only a dump of the state looks inside.
func (d *dumper) slot(s *Slot) {
	if d.marks > 0 && s.isUsed() {
		d.value(reflect.ValueOf(&s.value).Elem())
	} else {
		d.put("null")
	}
}
