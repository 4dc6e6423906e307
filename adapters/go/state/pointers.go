// This file numbers pointers, and finds the ones that lead into the middle of other values.
//
// A pointer is written as the value that it points to, so &peers[0] and &peers[1] look alike while
// both elements are equal. The last member of the state therefore says where these pointers lead.
//
// Most states have some pointer to a field. So the member lists a pointer only if another element,
// field or global looks like its destination. If the dump met the destination first, only values
// between the two count.

package state

import (
	"fmt"
	"reflect"
	"unsafe"

	"scrutineer/jsonbuf"
)

// A target is the object behind a pointer, a map, a channel or a closure.
type target struct {
	address unsafe.Pointer
	size    uintptr
}

// A region is memory that the dump has written: `count` values of one type.
type region struct {
	*typeInfo
	address unsafe.Pointer
	count   int
	kind    regionKind
}

type regionKind int

const (
	isPointee regionKind = iota
	isVariable
	isGlobal
	isList
)

type numbering struct {
	targets []target // The index is the number of a target.
	slots   []int32  // This hash table stores each number plus 1. It is faster than Go's map.
	regions []region // Only a dump of the whole state records regions.
}

// progress says how far a numbering has come.
type progress struct{ targets, regions int }

func (n *numbering) progress() progress { return progress{len(n.targets), len(n.regions)} }

func (n *numbering) slotOf(t target) *int32 {
	mask := uint64(len(n.slots) - 1)
	for k := uint64(uintptr(t.address)) * 0x9e3779b97f4a7c15 >> 32; ; k++ {
		if slot := &n.slots[k&mask]; *slot == 0 || n.targets[*slot-1] == t {
			return slot
		}
	}
}

// number returns the number of a target. A new target gets the next free one.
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

// forget removes the newest targets first, which keeps the probe sequences of the others intact.
func (n *numbering) forget(kept progress) {
	for k := len(n.targets) - 1; k >= kept.targets; k-- {
		*n.slotOf(n.targets[k]) = 0
	}
	n.targets, n.regions = n.targets[:kept.targets], n.regions[:kept.regions]
}

func (d *Dumper) noteRegion(p region) {
	if d.serial > 0 {
		d.regions = append(d.regions, p)
	}
}

func (p *region) has(address unsafe.Pointer) bool {
	return uintptr(address)-uintptr(p.address) < p.size*uintptr(p.count)
}

// pathTo returns where the inner region lies in this one, such as "[1].votes". A region does not
// lie in itself.
func (p *region) pathTo(inner *region) (path []byte, isThere bool) {
	if !p.has(inner.address) || p.typeInfo == inner.typeInfo && p.kind < isGlobal {
		return nil, false
	}
	s, offset := p.typeInfo, uintptr(inner.address)-uintptr(p.address)
	for isIndexed := p.kind == isList; ; {
		if isIndexed {
			path, offset = fmt.Appendf(path, "[%d]", offset/s.size), offset%s.size
		}
		if s == inner.typeInfo {
			return path, offset == 0
		} else if isIndexed = s.kind == reflect.Array; isIndexed {
			s = s.elem()
		} else if f := s.fieldAt(offset); f != nil {
			path, s, offset = append(append(path, '.'), f.name...), f.typeInfo, offset-f.offset
		} else {
			return nil, false
		}
	}
}

func (s *typeInfo) fieldAt(offset uintptr) *field {
	for i := range s.fields {
		if f := &s.fields[i]; offset-f.offset < f.size {
			return f
		}
	}
	return nil
}

var comparer = Dumper{isShallow: true, usesLeastAges: true}

func looksAlike(s *typeInfo, one, other unsafe.Pointer) bool {
	comparer.text, comparer.past = comparer.text[:0], comparer.past[:0]
	comparer.write(s, one)
	size := len(comparer.text)
	comparer.write(s, other)
	return string(comparer.text[:size]) == string(comparer.text[size:])
}

// hasLookalike reports whether another part of these values has the same text as `inner`.
func hasLookalike(s *typeInfo, first unsafe.Pointer, count int, inner *region) bool {
	for i := 0; i < count && s.partBits&inner.bit != 0; i++ {
		at := unsafe.Add(first, uintptr(i)*s.size)
		if s == inner.typeInfo && at != inner.address && looksAlike(s, at, inner.address) ||
			s.kind == reflect.Array && hasLookalike(s.elem(), at, s.t.Len(), inner) {
			return true
		}
		for k := range s.fields {
			if f := &s.fields[k]; hasLookalike(f.typeInfo, unsafe.Add(at, f.offset), 1, inner) {
				return true
			}
		}
	}
	return false
}

// isAmbiguous reports whether a pointer must be listed. It takes the indices of two regions: the
// pointer's destination, and the region that contains it.
func (n *numbering) isAmbiguous(own, outer int) bool {
	inner, others := &n.regions[own], n.regions
	if outer < own {
		others = others[outer:own]
	}
	for i := range others {
		p := &others[i]
		isWhole := p.typeInfo == inner.typeInfo && p.kind < isGlobal
		if !isWhole && p.partBits&inner.bit != 0 &&
			hasLookalike(p.typeInfo, p.address, p.count, inner) {
			return true
		}
	}
	return false
}

// innerPointers lists the ambiguous pointers among the regions from `first` on, if there are any.
func (d *Dumper) innerPointers(first int) {
	size := len(d.text)
	for i := first; i < len(d.regions); i++ {
		inner := &d.regions[i]
		if inner.kind != isPointee || !inner.isPart {
			continue
		}
		for k := range d.regions {
			if k == i || !d.regions[k].has(inner.address) || !d.isAmbiguous(i, k) {
				continue
			}
			path, isThere := d.regions[k].pathTo(inner)
			if !isThere {
				continue
			} else if len(d.text) == size {
				d.Put(`"(pointers into values)":[`)
			}
			d.text = append(jsonbuf.String(d.text, fmt.Sprintf("%d is %d%s", i, k, path)), ',')
		}
	}
	if len(d.text) > size {
		d.Close("],")
	}
}
