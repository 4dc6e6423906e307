// A simulation names goroutines and timers by keys. Scrutineer replays a run with steps left out,
// and after edits of the code. So a key must be the same for the same thing in another term, and
// yet differ between the goroutines that serve two peers.
//
// A key consists of the place at which a goroutine stands, and of its ordinal among the goroutines
// that one loop has started.

package sched

import (
	"scrutineer/clock"
	"scrutineer/step"
)

// A lineage distinguishes goroutines that run the same code.
type lineage struct {
	ordinal uint64
	// Until its first wait, a goroutine passes its ordinal on, as a replicator does to its heartbeat.
	// Later children must not depend on it, since any peer's vote may start the leader's loop.
	inherited uint64
	children  []uint64 // The goroutine has started others at these places since its last wait.
}

func lineageOf(parent *lineage, olderSiblings int) lineage {
	ordinal := parent.inherited
	if olderSiblings > 0 {
		ordinal = mix(ordinal, uint64(olderSiblings))
	}
	return lineage{ordinal: ordinal, inherited: ordinal}
}

// nextChild returns the lineage of a goroutine that starts at this place.
func (l *lineage) nextChild(place uint64) lineage {
	const childrenMax = 64 // Counting takes quadratic time.
	child := lineageOf(l, countOf(place, l.children))
	if len(l.children) < childrenMax {
		l.children = append(l.children, place)
	}
	return child
}

func (l *lineage) noteWait() { l.inherited, l.children = 0, l.children[:0] }

// setOrdinal is for a timer with a function. Only running timers count as its siblings, because
// code may replace its one timer several times in a step.
func (t *Timer) setOrdinal() {
	siblings := 0
	for _, one := range clock.Running() {
		if one.Site() == t.Site() && one.Alarm.(alarm).timer.startStep == step.Current.Number {
			siblings++
		}
	}
	t.startStep, t.ordinal = step.Current.Number, lineageOf(&me.lineage, siblings).ordinal
}

func mix(first, second uint64) uint64 {
	hash := (first*0x9e3779b97f4a7c15 + second + 1) * 0xbf58476d1ce4e5b9
	hash = (hash ^ hash>>29) * 0x94d049bb133111eb
	return hash ^ hash>>32
}

// keyOf returns a number in the range that the wire allows.
func keyOf(hash uint64) int { return int(hash%(1<<31-1)) + 1 }

// placeHash covers the innermost few sites, since one small function often locks for many callers.
func (g *Goroutine) placeHash() (hash uint64) {
	const sitesMax = 3
	for k, count := g.thread.depth-1, 0; k >= 0 && count < sitesMax; k-- {
		if site := g.thread.frames[k].Site; site.IsInSource() {
			hash, count = mix(hash, uint64(site.Key)), count+1
		}
	}
	return hash
}

// Key returns the key of the goroutine at its present place.
func (g *Goroutine) Key() int { return keyOf(mix(g.placeHash(), g.lineage.ordinal)) }

// Key goes by the code that waits for the timer, because many places may set one election timer.
func (a alarm) Key() int {
	t := a.timer
	g, hash := t.waiter(), uint64(t.Site().Key)
	switch {
	case g == nil:
		return keyOf(mix(hash, t.ordinal))
	case t.channel != nil:
		hash = uint64(g.caseOn(t.channel, false))
	case g.Calls != nil:
		for _, letter := range g.Calls.Peer {
			hash = mix(hash, uint64(letter))
		}
	}
	return keyOf(mix(hash, uint64(g.Key())))
}
