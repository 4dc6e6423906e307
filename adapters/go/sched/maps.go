// The entries of a map in a dump. Their order must follow from the state, and not from Go's chance.
//
// Keys that are neither numbers nor strings are sorted by their texts. Pointers to equal values tie
// there, and yet the rest of the state may tell them apart. So after a tie the dump walks twice
// more: once without the tied entries, to see who else refers to them, and then in that order.

package sched

import (
	"fmt"
	"reflect"
	"sort"
	"strconv"
	"unicode/utf8"
	"unsafe"
)

// A table has copies of the entries of a map.
type table struct {
	key          *shape
	keys, values reflect.Value // slices
	order        []int
	next         reflect.MapIter
}

var noEntries table

func (t *table) keyAt(i int) unsafe.Pointer {
	return unsafe.Add(t.keys.UnsafePointer(), uintptr(t.order[i])*t.key.size)
}

func (t *table) Len() int      { return len(t.order) }
func (t *table) Swap(i, j int) { t.order[i], t.order[j] = t.order[j], t.order[i] }
func (t *table) Less(i, j int) bool {
	a, b := t.keyAt(i), t.keyAt(j)
	if t.key.kind == reflect.String {
		return *(*string)(a) < *(*string)(b)
	} else if t.key.isSigned {
		return t.key.integerAt(a) < t.key.integerAt(b)
	}
	return uint64(t.key.integerAt(a)) < uint64(t.key.integerAt(b))
}

// takeTable copies a map whose keys are numbers or strings, and sorts it.
func (s *shape) takeTable(m reflect.Value) *table {
	t := s.table
	if s.table = nil; t == nil || t.keys.Len() < m.Len() {
		room := 2 * m.Len()
		t = &table{key: shapeOf(s.t.Key()),
			keys:   reflect.MakeSlice(reflect.SliceOf(s.t.Key()), room, room),
			values: reflect.MakeSlice(reflect.SliceOf(s.t.Elem()), room, room)}
	}
	t.order = t.order[:0]
	for t.next.Reset(m); len(t.order) < m.Len() && t.next.Next(); {
		t.keys.Index(len(t.order)).SetIterKey(&t.next)
		t.values.Index(len(t.order)).SetIterValue(&t.next)
		t.order = append(t.order, len(t.order))
	}
	sort.Sort(t)
	return t
}

func (d *dumper) entries(s *shape, m reflect.Value) {
	kind := s.t.Key().Kind()
	if kind != reflect.String && (kind < reflect.Int || kind > reflect.Uintptr) {
		d.otherEntries(m)
		return
	}
	isObject := kind == reflect.String || kind == reflect.Int
	t := &noEntries
	if m.Len() > 0 {
		t = s.takeTable(m)
		defer func() { s.table = t }()
	}
	for i := 0; i < t.Len() && kind == reflect.String; i++ {
		isObject = isObject && utf8.ValidString(*(*string)(t.keyAt(i)))
	}
	open, closing := "[", "]"
	if isObject {
		open, closing = "{", "}"
	}
	d.put(open)
	for i, k := range t.order {
		if !isObject {
			d.put("[")
			d.copiedKey(t, i)
			d.put(",")
		} else if kind == reflect.Int {
			d.key(strconv.Itoa(*(*int)(t.keyAt(i))))
		} else {
			d.key(*(*string)(t.keyAt(i)))
		}
		if d.survey == nil {
			d.write(s.elem(), addressOf(t.values.Index(k)))
		} else { // it keeps both for later, and the table is used again
			d.contained(copyOf(t.values.Index(k)), m, copyOf(t.keys.Index(k)))
		}
		if !isObject {
			d.put("]")
		}
		d.put(",")
	}
	d.close(closing)
}

func (d *dumper) copiedKey(t *table, i int) {
	if d.survey == nil {
		d.write(t.key, t.keyAt(i))
	} else {
		d.value(copyOf(t.keys.Index(t.order[i])))
	}
}

func (d *dumper) entry(m reflect.Value, one entry) {
	d.put("[")
	d.value(one.key)
	d.put(",")
	d.contained(one.value, m, one.key)
	d.put("]")
}

// ties is what one dump of the state knows of entries with equal texts.
type ties struct {
	hasAny   bool
	omitted  map[target][]int // in the second walk: where the text lacks an entry with this target
	rest     *numbering       // in the third walk: the result of the second
	isSecond bool
}

func (d *dumper) walkWithoutTies(without []*Goroutine, empty position) []part {
	d.ties.isSecond, d.ties.omitted = true, map[target][]int{}
	d.backTo(empty)
	d.walk(without)
	rest := d.numbering
	d.numbering, d.ties.rest, d.ties.isSecond = numbering{}, &rest, false
	d.backTo(empty)
	return d.walk(without)
}

// A rankedEntry has what an entry would add to the dump.
type rankedEntry struct {
	entry
	text, rank string
	targets    []target
}

func (d *dumper) ranked(m reflect.Value, one entry) rankedEntry {
	r := rankedEntry{entry: one}
	r.text = d.alone(func() {
		known := d.reach()
		d.entry(m, one)
		r.targets = append(r.targets, d.targets[known.targets:]...)
		if d.ties.rest != nil {
			r.rank = d.ties.rankOf(r.targets, d.places[known.places:])
		}
	})
	return r
}

// rankOf says what the rest of the state has to do with an entry.
func (t *ties) rankOf(targets []target, places []place) string {
	var rank []byte
	for _, one := range targets {
		if len(t.rest.slots) > 0 {
			rank = fmt.Append(rank, *t.rest.slotOf(one))
		}
		rank = fmt.Append(rank, t.omitted[one])
	}
	for i := range places {
		for k := range t.rest.places {
			own, other := &places[i], &t.rest.places[k]
			if own.has(other.address) || other.has(own.address) {
				rank = fmt.Appendln(rank, i, k, uintptr(own.address)-uintptr(other.address))
			}
		}
	}
	return string(rank)
}

func (d *dumper) otherEntries(m reflect.Value) {
	all := make([]rankedEntry, 0, m.Len())
	for _, one := range entriesOf(m) {
		if m.Len() == 1 {
			all = append(all, rankedEntry{entry: one})
		} else {
			all = append(all, d.ranked(m, one))
		}
	}
	sort.Slice(all, func(i, j int) bool {
		a, b := &all[i], &all[j]
		return a.text < b.text || a.text == b.text && a.rank < b.rank
	})
	d.put("[")
	for i, one := range all {
		isTied := i > 0 && all[i-1].text == one.text || i+1 < len(all) && all[i+1].text == one.text
		if d.ties.hasAny = d.ties.hasAny || isTied; !isTied || !d.ties.isSecond {
			d.entry(m, one.entry)
			d.put(",")
		} else if !d.isAlone {
			for _, reached := range one.targets {
				d.ties.omitted[reached] = append(d.ties.omitted[reached], len(d.text))
			}
		}
	}
	d.close("]")
}
