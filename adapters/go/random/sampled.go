package random

import (
	"math/rand"

	"scrutineer/clock"
	"scrutineer/node"
)

// sampled is the mode in which draws are as random as on a real machine.
type sampled struct{ source *rand.Rand }

// NewSource returns the node's source for the run with this seed.
func NewSource(seed int64) *rand.Rand {
	source := rand.New(&splitMix{})
	SeedSource(source, seed)
	return source
}

// SeedSource gives that source another seed. Two nodes get different numbers from the same seed.
func SeedSource(source *rand.Rand, seed int64) { source.Seed(seed<<4 + int64(node.Index)) }

// Sample takes all unpredictable numbers from the source, until Restart.
func Sample(source *rand.Rand) { chosenMode = chosenJitter.sampling(sampled{source}) }

func (s sampled) below(d Draw, n uint64, real func(rand.Source64) uint64) uint64 {
	source := s.rawSource(d.From)
	if real == nil {
		return source.Uint64() % n
	}
	// An id that happened to look like a timestamp would make the run void.
	value := real(source)
	for !d.From.isPredictable() && !d.has(ForTime) && clock.TimestampUnit(int64(value)) > 0 {
		value = real(source)
	}
	return value
}

func (s sampled) fraction(d Draw, _ float64, real func(rand.Source64) float64) float64 {
	return real(s.rawSource(d.From))
}

func (s sampled) fill(d Draw, bytes []byte) {
	_, _ = rand.New(s.rawSource(d.From)).Read(bytes) // Read never fails.
}

func (s sampled) unbounded(d Draw, _ float64, real func(*rand.Rand) float64) float64 {
	return real(rand.New(s.rawSource(d.From)))
}

// rawSource lets a generator with a fixed seed give its real sequence.
func (s sampled) rawSource(g *Generator) rand.Source64 {
	switch {
	case !g.isPredictable():
		return s.source
	case g.Own != nil:
		return g.real()
	case g.sampled == nil:
		g.sampled = g.start()
	}
	return g.sampled
}

func (s sampled) entropy(uint64) uint64 { return s.source.Uint64() }

// sampledBesideStore keeps the nodes' ids apart. Where a timer must last whole ticks, it leaves
// each jitter to an input, as a search does.
type sampledBesideStore struct {
	sampled
	jitter jitter
}

func (s sampledBesideStore) below(d Draw, n uint64, real func(rand.Source64) uint64) uint64 {
	values := d.valuesBelow(n)
	if !d.isID(values) && !d.isLetter() && !(d.isShown() && d.From.isPredictable()) {
		if value, isExplored := s.jitter.below(d, values); isExplored {
			return value
		}
	}
	// Reports assume that ids never collide, but short ones would in thousands of runs. So each node
	// draws them from its own part of the range.
	isShort := d.isID(values) && values < 1<<30 && !d.has(ForBranch) && !d.From.isPredictable()
	for {
		value := s.sampled.below(d, n, real)
		if !isShort || value%values*uint64(node.Count)/values == uint64(node.Index) {
			return value
		}
	}
}

func (s sampledBesideStore) fraction(d Draw, middle float64, real func(rand.Source64) float64,
) float64 {
	if value, isExplored := s.jitter.fraction(d); isExplored {
		return value
	}
	return s.sampled.fraction(d, middle, real)
}

// splitMix is the generator of Steele, Lea and Flood. It takes no time to seed, and gives the same
// numbers with each version of Go.
type splitMix struct{ state uint64 }

func (s *splitMix) Seed(seed int64) { s.state = uint64(seed) }

func (s *splitMix) Int63() int64 { return int64(s.Uint64() >> 1) }

func (s *splitMix) Uint64() uint64 {
	s.state += 0x9e3779b97f4a7c15
	mixed := (s.state ^ s.state>>30) * 0xbf58476d1ce4e5b9
	mixed = (mixed ^ mixed>>27) * 0x94d049bb133111eb
	return mixed ^ mixed>>31
}
