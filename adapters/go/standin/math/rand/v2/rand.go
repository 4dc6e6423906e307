//go:build go1.22

// Package rand takes its numbers from package random. The rewriter turns rand.IntN(n) into
// For(use).IntN(n), and r.IntN(n) into On(r, use).IntN(n).
package rand

import (
	"encoding"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"math"
	first "math/rand"
	"math/rand/v2"

	"scrutineer/node"
	"scrutineer/random"
	"scrutineer/state"
)

func init() { random.ShowInState[rand.Rand]() }

type draw struct{ random.Draw }

func For(use random.Use) draw { return draw{random.Draw{Use: use}} }

func On(r *rand.Rand, use random.Use) draw {
	return draw{random.Draw{Use: use, From: generatorOf(random.SourceOf(r).(rand.Source))}}
}

// older gives a source the methods of math/rand.
type older struct{ rand.Source }

func (o older) Int63() int64 { return int64(o.Uint64() >> 1) }
func (older) Seed(int64)     {}

func generatorOf(source rand.Source) *random.Generator {
	switch source := source.(type) {
	case *random.Generator:
		return source
	case *rand.PCG:
		return seededBy(source)
	case *rand.ChaCha8:
		return seededBy(source)
	}
	return &random.Generator{Own: older{source}}
}

func seededBy[T any, Source interface {
	*T
	rand.Source
	encoding.BinaryMarshaler
}](source Source) *random.Generator {
	g, use, seeded := new(random.Generator), *state.Companion[random.Use]((*T)(source)), *source
	if use.Purpose&random.Unpredictable == 0 {
		seed, _ := source.MarshalBinary() // These sources always marshal.
		g.Fix(fmt.Sprintf("%08x", crc32.ChecksumIEEE(seed)), use, func() first.Source64 {
			fresh := seeded
			return older{Source(&fresh)}
		})
	}
	return g
}

func New(source rand.Source) *rand.Rand { return rand.New(generatorOf(source)) }

func (d draw) NewPCG(high, low uint64) *rand.PCG {
	if random.IsUnpredictable(high, d.Use) || random.IsUnpredictable(low, d.Use) {
		// The clocks of all nodes start at the same time, so the seed would not tell them apart.
		d.Purpose, high, low = random.Unpredictable, random.Entropy(0), uint64(node.Index)
	}
	source := rand.NewPCG(high, low)
	*state.Companion[random.Use](source) = d.Use
	return source
}

func (d draw) NewChaCha8(seed [32]byte) *rand.ChaCha8 {
	if d.Purpose&(random.Unpredictable|random.MayBeUnpredictable) != 0 {
		d.Purpose, seed[0] = random.Unpredictable, seed[0]+byte(node.Index)
		binary.LittleEndian.PutUint64(seed[:], random.Entropy(binary.LittleEndian.Uint64(seed[:])))
	}
	source := rand.NewChaCha8(seed)
	*state.Companion[random.Use](source) = d.Use
	return source
}

func below[T random.Integer](d draw, n T, real func(*rand.Rand, T) T) T {
	if n <= 0 {
		return real(shared, n) // The real function panics.
	}
	return whole(d, uint64(n), func(r *rand.Rand) T { return real(r, n) })
}

func whole[T random.Integer](d draw, n uint64, real func(*rand.Rand) T) T {
	return T(d.Below(n, func(s first.Source64) uint64 { return uint64(real(rand.New(s))) }))
}

func (d draw) Int() int                { return whole(d, 1<<63, (*rand.Rand).Int) }
func (d draw) Int32() int32            { return whole(d, 1<<31, (*rand.Rand).Int32) }
func (d draw) Int64() int64            { return whole(d, 1<<63, (*rand.Rand).Int64) }
func (d draw) Uint() uint              { return uint(d.Uint64()) }
func (d draw) Uint32() uint32          { return whole(d, 1<<32, (*rand.Rand).Uint32) }
func (d draw) Uint64() uint64          { return whole(d, math.MaxUint64, (*rand.Rand).Uint64) }
func (d draw) IntN(n int) int          { return below(d, n, (*rand.Rand).IntN) }
func (d draw) Int32N(n int32) int32    { return below(d, n, (*rand.Rand).Int32N) }
func (d draw) Int64N(n int64) int64    { return below(d, n, (*rand.Rand).Int64N) }
func (d draw) UintN(n uint) uint       { return below(d, n, (*rand.Rand).UintN) }
func (d draw) Uint32N(n uint32) uint32 { return below(d, n, (*rand.Rand).Uint32N) }
func (d draw) Uint64N(n uint64) uint64 { return below(d, n, (*rand.Rand).Uint64N) }

func NFor[T random.Integer](use random.Use, n T) T {
	if n <= 0 {
		panic("invalid argument to N")
	}
	return T(For(use).Uint64N(uint64(n)))
}

func N[T random.Integer](n T) T { return NFor(plain.Use, n) }

func (d draw) Float64() float64 {
	return d.Fraction(0.5, func(s first.Source64) float64 { return rand.New(s).Float64() })
}

func (d draw) Float32() float32 { return float32(d.Float64()) }

func NewZipf(*rand.Rand, float64, float64, uint64) *rand.Zipf {
	random.RefuseZipf()
	return nil
}

var (
	shared   = rand.New(random.Shared{})
	shuffler = rand.New(random.Shared{IsReported: true})
	plain    = For(random.Use{Purpose: random.MakesIDs})
)

// The code gets these variables where it uses a function as a value instead of calling it.
var (
	NewPCG, NewChaCha8      = plain.NewPCG, plain.NewChaCha8
	Perm, Shuffle           = shuffler.Perm, shuffler.Shuffle
	Int, Int32, Int64       = plain.Int, plain.Int32, plain.Int64
	IntN, Int32N, Int64N    = plain.IntN, plain.Int32N, plain.Int64N
	Uint, Uint32, Uint64    = plain.Uint, plain.Uint32, plain.Uint64
	UintN, Uint32N, Uint64N = plain.UintN, plain.Uint32N, plain.Uint64N
	Float32, Float64        = plain.Float32, plain.Float64
	NormFloat64, ExpFloat64 = plain.NormFloat64, plain.ExpFloat64
)
