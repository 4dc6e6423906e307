// The order of a map's entries in a dump must follow from the state, and not from Go's randomness.
//
// Keys that are neither numbers nor strings are sorted by their texts. Two pointers to equal values
// tie, although the rest of the state may distinguish them. After a tie the dump therefore walks
// the state twice more. The second walk omits the tied entries, to learn who else refers to them.
// The third walk uses that knowledge to order them.

package state

import (
	"fmt"
	"reflect"
	"sort"
	"strconv"
	"unicode/utf8"
	"unsafe"
)

// An Entry is a key of a map with its value. The state shows only the key of a stored Entry.
type Entry struct{ Key, Value reflect.Value }

func init() { Register(func(e *Entry, d *Dumper) { d.Value(e.Key) }) }

func entriesOf(m reflect.Value) []Entry {
	all := make([]Entry, 0, m.Len())
	for next := m.MapRange(); next.Next(); {
		all = append(all, Entry{next.Key(), next.Value()})
	}
	return all
}

// SortedEntries returns the entries of a map in the order of their keys.
func SortedEntries(m reflect.Value) []Entry {
	all := entriesOf(m)
	if len(all) < 2 {
		return all
	}
	less := func(a, b Entry) bool { return a.Key.String() < b.Key.String() }
	switch key := all[0].Key; {
	case key.CanInt():
		less = func(a, b Entry) bool { return a.Key.Int() < b.Key.Int() }
	case key.CanUint():
		less = func(a, b Entry) bool { return a.Key.Uint() < b.Key.Uint() }
	case key.Kind() != reflect.String:
		d, texts := new(Dumper), map[Entry]string{}
		for _, one := range all {
			texts[one] = d.preview(func() { d.entry(m, one) })
		}
		less = func(a, b Entry) bool { return texts[a] < texts[b] }
	}
	sort.Slice(all, func(i, j int) bool { return less(all[i], all[j]) })
	return all
}

// A table holds copies of the entries of a map. Dumps reuse it, so they need not allocate.
type table struct {
	key          *typeInfo
	keys, values reflect.Value // Both values are slices.
	order        []int
	next         reflect.MapIter
}

var noEntries table

func (t *table) keyAt(i int) unsafe.Pointer {
	return unsafe.Add(t.keys.UnsafePointer(), uintptr(t.order[i])*t.key.size)
}

func (t *table) Len() int { return len(t.order) }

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

// takeTable copies and sorts a map whose keys are numbers or strings.
func (s *typeInfo) takeTable(m reflect.Value) *table {
	t := s.table
	if s.table = nil; t == nil || t.keys.Len() < m.Len() {
		room := 2 * m.Len()
		t = &table{key: typeOf(s.t.Key()),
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

func (d *Dumper) entries(s *typeInfo, m reflect.Value) {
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
	d.Put(open)
	for i, k := range t.order {
		if !isObject {
			d.Put("[")
			d.copiedKey(t, i)
			d.Put(",")
		} else if kind == reflect.Int {
			d.Key(strconv.Itoa(*(*int)(t.keyAt(i))))
		} else {
			d.Key(*(*string)(t.keyAt(i)))
		}
		if d.writeBack == nil {
			d.write(s.elem(), addressOf(t.values.Index(k)))
		} else { // An inspection keeps the key and the value, but the table is reused.
			d.contained(copyOf(t.values.Index(k)), m, copyOf(t.keys.Index(k)))
		}
		if !isObject {
			d.Put("]")
		}
		d.Put(",")
	}
	d.Close(closing)
}

func (d *Dumper) copiedKey(t *table, i int) {
	if d.writeBack == nil {
		d.write(t.key, t.keyAt(i))
	} else {
		d.Value(copyOf(t.keys.Index(t.order[i])))
	}
}

func (d *Dumper) entry(m reflect.Value, one Entry) {
	d.Put("[")
	d.Value(one.Key)
	d.Put(",")
	d.contained(one.Value, m, one.Key)
	d.Put("]")
}

// ties holds what one dump knows about entries with equal texts.
type ties struct {
	hasAny   bool
	isSecond bool // The second walk is running.
	// At these places, the second walk has omitted an entry that reaches the target.
	omitted map[target][]int
	rest    *numbering // The third walk reads the second walk's result here. Until then it is nil.
}

func (d *Dumper) walkWithoutTies(without []Task) []DumpedTask {
	d.ties.isSecond, d.ties.omitted = true, map[target][]int{}
	d.walk(without)
	rest := d.numbering
	d.numbering, d.ties.rest, d.ties.isSecond = numbering{}, &rest, false
	return d.walk(without)
}

// A rankedEntry is an entry with the text and the targets that it would add to the dump.
type rankedEntry struct {
	Entry
	text, rank string
	targets    []target
}

func (d *Dumper) ranked(m reflect.Value, one Entry) rankedEntry {
	r := rankedEntry{Entry: one}
	r.text = d.preview(func() {
		known := d.progress()
		d.entry(m, one)
		r.targets = append(r.targets, d.targets[known.targets:]...)
		if d.ties.rest != nil {
			r.rank = d.ties.rankOf(r.targets, d.regions[known.regions:])
		}
	})
	return r
}

// rankOf describes how the rest of the state refers to an entry.
func (t *ties) rankOf(targets []target, regions []region) string {
	var rank []byte
	for _, one := range targets {
		if len(t.rest.slots) > 0 {
			rank = fmt.Append(rank, *t.rest.slotOf(one))
		}
		rank = fmt.Append(rank, t.omitted[one])
	}
	for i := range regions {
		for k := range t.rest.regions {
			own, other := &regions[i], &t.rest.regions[k]
			if own.has(other.address) || other.has(own.address) {
				rank = fmt.Appendln(rank, i, k, uintptr(own.address)-uintptr(other.address))
			}
		}
	}
	return string(rank)
}

func (d *Dumper) otherEntries(m reflect.Value) {
	all := make([]rankedEntry, 0, m.Len())
	for _, one := range entriesOf(m) {
		if m.Len() == 1 {
			all = append(all, rankedEntry{Entry: one})
		} else {
			all = append(all, d.ranked(m, one))
		}
	}
	sort.Slice(all, func(i, j int) bool {
		a, b := &all[i], &all[j]
		return a.text < b.text || a.text == b.text && a.rank < b.rank
	})
	d.Put("[")
	for i, one := range all {
		isTied := i > 0 && all[i-1].text == one.text || i+1 < len(all) && all[i+1].text == one.text
		if d.ties.hasAny = d.ties.hasAny || isTied; !isTied || !d.ties.isSecond {
			d.entry(m, one.Entry)
			d.Put(",")
		} else if !d.isPreview {
			for _, reached := range one.targets {
				d.ties.omitted[reached] = append(d.ties.omitted[reached], len(d.text))
			}
		}
	}
	d.Close("]")
}
