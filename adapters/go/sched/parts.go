// The goroutines and timers of a state, in an order that follows from the state.
//
// They are sorted by the texts that they would have alone. Together they then show what they share.
// Most of these texts differ early, so the order needs only their beginnings.

package sched

import (
	"reflect"
	"strings"
)

// A part is a goroutine or the timer of a function.
type part struct {
	goroutine *Goroutine
	timer     *Timer
	text      string   // of the part alone, or the beginning of that
	isWhole   bool     // the text is
	targets   []target // that the text reaches beyond the roots
}

func (p *part) site() *Site {
	if p.timer != nil {
		return p.timer.Site
	}
	return p.goroutine.born
}

// liveParts writes them. A goroutine counts only if somebody else reaches what it waits for.
func (d *dumper) liveParts(without []*Goroutine) []part {
	parts := make([]part, 0, len(Live.all)+2)
	add := func(one part) {
		one.text = textsOf(one.site()).sortKey
		parts = append(parts, one)
	}
	for _, t := range Live.timers {
		if t.f != nil {
			add(part{timer: t})
		}
	}
	open := append(make([]*Goroutine, 0, len(Live.all)), Live.all...)
	for _, g := range without {
		open = Without(open, g)
	}
	addWaking := func() (hasAny bool) {
		others := open[:0]
		for _, g := range open {
			if !g.mayWake() {
				others = append(others, g)
				continue
			}
			add(part{goroutine: g})
			hasAny = true
		}
		open = others
		return hasAny
	}
	addWaking()
	roots, known := d.position(), len(parts)
	if d.sortedParts(parts); addWaking() {
		for hasMore := true; hasMore; hasMore = addWaking() {
			for d.backTo(roots); known < len(parts); known++ {
				d.complete(&parts[known]) // for its marks
			}
		}
		d.sortedParts(parts)
	}
	for _, g := range open {
		g.isDead = without == nil
	}
	return parts
}

// A part mostly finds its place at once, since the goroutines are listed by their sites.
func (d *dumper) sortedParts(parts []part) {
	for i := range parts {
		if !d.isQuick && !parts[i].isWhole {
			d.complete(&parts[i])
		}
		for k := i; k > 0 && d.isBefore(&parts[k], &parts[k-1]); k-- {
			parts[k], parts[k-1] = parts[k-1], parts[k]
		}
	}
	// A report on growth can then name the place.
	d.put(`"(goroutines)":{`)
	for i := range parts {
		one := &parts[i]
		if i == 0 || one.site() != parts[i-1].site() {
			d.key(one.site().name())
			d.put("[")
		}
		d.part(one)
		if d.put(","); i+1 == len(parts) || one.site() != parts[i+1].site() {
			d.close("],")
		}
	}
	d.close("},")
}

func (d *dumper) isBefore(a, b *part) bool {
	if g, other := a.goroutine, b.goroutine; g != nil && other != nil && g.born == other.born &&
		g.Calls != other.Calls && g.Calls != "" && other.Calls != "" {
		return quotedCall(g.Calls) < quotedCall(other.Calls) // both texts begin so
	}
	for {
		if !a.isWhole && strings.HasPrefix(b.text, a.text) {
			d.lengthen(a)
		} else if !b.isWhole && strings.HasPrefix(a.text, b.text) {
			d.lengthen(b)
		} else if a.text == b.text { // freezeTwins, which reads the texts, needs the order of age
			return d.isQuick && a.goroutine.isAheadOf(b.goroutine)
		} else {
			return a.text < b.text
		}
	}
}

// lengthen first tries the call of a goroutine, or else its first frame.
func (d *dumper) lengthen(one *part) {
	g, key := one.goroutine, textsOf(one.site()).sortKey
	if g == nil || one.text != key {
		d.complete(one)
		return
	}
	one.text = d.alone(func() {
		d.put(key)
		if d.head(g); g.Calls == "" && g.Serves == "" && g.thread.depth > 0 {
			d.frame(*g.thread.frames[0])
		}
	})
}

func (d *dumper) complete(one *part) {
	one.text, one.isWhole = d.alone(func() {
		known := d.reach()
		d.put(textsOf(one.site()).sortKey)
		d.part(one)
		d.innerPointers(known.places)
		one.targets = append(one.targets, d.targets[known.targets:]...)
	}), true
}

func (g *Goroutine) mayWake() bool {
	if g.Leads || g.Serves != "" || g.Calls != "" || g.lock != nil || g.waitsForTimer() {
		return true
	}
	if g.on != nil {
		return g.on.dump == dumps || g.on == &inputs
	}
	for _, one := range g.cases {
		if c := one.channel; c != nil && (c.dump == dumps || c.owner != nil) {
			return true
		}
	}
	return g.cases == nil
}

func (d *dumper) part(one *part) {
	if one.timer != nil {
		d.value(reflect.ValueOf(one.timer))
	} else {
		d.goroutine(one.goroutine)
	}
}
