// Where the walk of a dump has been, and which pointers lead into the middle of other values.
//
// A pointer is written as what it points to, so &peers[0] and &peers[1] look alike while both
// elements are equal. Therefore a last member of the state says where such a pointer points. Most
// states have some pointer to a field, and stored checkpoints have the hashes of their texts. So
// the member omits a pointer whose goal is plain: no other element, field or global looks the same,
// or none does that the walk has met between the goal and the pointer.

package sched

import (
	"fmt"
	"reflect"
	"unsafe"
)

// A target is what a pointer, a map, a channel or a closure refers to.
type target struct {
	address unsafe.Pointer
	size    uintptr
}

// A place is a stretch of memory that the walk has written: `count` values of one shape.
type place struct {
	*shape
	address unsafe.Pointer
	count   int
	kind    placeKind
}

type placeKind int

const (
	isPointee placeKind = iota
	isVariable
	isGlobal
	isList
)

type numbering struct {
	targets []target // by number
	slots   []int32  // a hash table with 1 + these numbers; Go's map would take longer
	places  []place  // only in a dump of the whole state
}

// A reach says how far a numbering has come.
type reach struct{ targets, places int }

func (n *numbering) reach() reach { return reach{len(n.targets), len(n.places)} }

func (n *numbering) slotOf(t target) *int32 {
	mask := uint64(len(n.slots) - 1)
	for k := uint64(uintptr(t.address)) * 0x9e3779b97f4a7c15 >> 32; ; k++ {
		if slot := &n.slots[k&mask]; *slot == 0 || n.targets[*slot-1] == t {
			return slot
		}
	}
}

// number gives a new target the next number.
func (n *numbering) number(t target) (_ int, isOld bool) {
	if 4*len(n.targets) >= len(n.slots) {
		n.grow()
	}
	slot := n.slotOf(t)
	if isOld = *slot != 0; !isOld {
		n.targets = append(n.targets, t)
		*slot = int32(len(n.targets))
	}
	return int(*slot - 1), isOld
}

func (n *numbering) grow() {
	size := 4 * len(n.slots)
	if size == 0 {
		size = 16
	}
	n.slots = make([]int32, size)
	for k, one := range n.targets {
		*n.slotOf(one) = int32(k + 1)
	}
}

// The last target goes first, so no other one loses the way to its slot.
func (n *numbering) forget(kept reach) {
	for k := len(n.targets) - 1; k >= kept.targets; k-- {
		*n.slotOf(n.targets[k]) = 0
	}
	n.targets, n.places = n.targets[:kept.targets], n.places[:kept.places]
}

func (d *dumper) notePlace(p place) {
	if d.marks > 0 {
		d.places = append(d.places, p)
	}
}

func (p *place) has(address unsafe.Pointer) bool {
	return uintptr(address)-uintptr(p.address) < p.size*uintptr(p.count)
}

// pathTo says where the place has the other one, as in "[1].votes". A place does not have itself.
func (p *place) pathTo(inner *place) (path []byte, isThere bool) {
	if !p.has(inner.address) || p.shape == inner.shape && p.kind < isGlobal {
		return nil, false
	}
	s, offset := p.shape, uintptr(inner.address)-uintptr(p.address)
	for isRow := p.kind == isList; ; {
		if isRow {
			path, offset = fmt.Appendf(path, "[%d]", offset/s.size), offset%s.size
		}
		if s == inner.shape {
			return path, offset == 0
		} else if isRow = s.kind == reflect.Array; isRow {
			s = s.elem()
		} else if f := s.fieldAt(offset); f != nil {
			path, s, offset = append(append(path, '.'), f.name...), f.shape, offset-f.offset
		} else {
			return nil, false
		}
	}
}

func (s *shape) fieldAt(offset uintptr) *field {
	for i := range s.fields {
		if f := &s.fields[i]; offset-f.offset < f.size {
			return f
		}
	}
	return nil
}

var looker = dumper{isShallow: true, hidesBlur: true}

func looksAlike(s *shape, one, other unsafe.Pointer) bool {
	looker.text, looker.stamps = looker.text[:0], looker.stamps[:0]
	looker.write(s, one)
	size := len(looker.text)
	looker.write(s, other)
	return string(looker.text[:size]) == string(looker.text[size:])
}

// hasTwin says whether these values have another part that looks like `inner`.
func hasTwin(s *shape, first unsafe.Pointer, count int, inner *place) bool {
	for i := 0; i < count && s.partBits&inner.bit != 0; i++ {
		at := unsafe.Add(first, uintptr(i)*s.size)
		if s == inner.shape && at != inner.address && looksAlike(s, at, inner.address) ||
			s.kind == reflect.Array && hasTwin(s.elem(), at, s.t.Len(), inner) {
			return true
		}
		for k := range s.fields {
			if f := &s.fields[k]; hasTwin(f.shape, unsafe.Add(at, f.offset), 1, inner) {
				return true
			}
		}
	}
	return false
}

// isAmbiguous takes the numbers of two places: of a pointer's goal, and of the place that has it.
func (n *numbering) isAmbiguous(own, outer int) bool {
	inner, rivals := &n.places[own], n.places
	if outer < own {
		rivals = rivals[outer:own]
	}
	for i := range rivals {
		p := &rivals[i]
		isWhole := p.shape == inner.shape && p.kind < isGlobal
		if !isWhole && p.partBits&inner.bit != 0 && hasTwin(p.shape, p.address, p.count, inner) {
			return true
		}
	}
	return false
}

// innerPointers writes the member for the pointers from this place on, if they need one.
func (d *dumper) innerPointers(first int) {
	size := len(d.text)
	for i := first; i < len(d.places); i++ {
		inner := &d.places[i]
		if inner.kind != isPointee || !inner.isPart {
			continue
		}
		for k := range d.places {
			if k == i || !d.places[k].has(inner.address) || !d.isAmbiguous(i, k) {
				continue
			}
			path, isThere := d.places[k].pathTo(inner)
			if !isThere {
				continue
			} else if len(d.text) == size {
				d.put(`"(pointers into values)":[`)
			}
			d.text = append(AppendText(d.text, fmt.Sprintf("%d is %d%s", i, k, path)), ',')
		}
	}
	if len(d.text) > size {
		d.close("],")
	}
}
