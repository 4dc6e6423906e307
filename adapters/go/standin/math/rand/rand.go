// Package rand takes its numbers from package random. The rewriter turns rand.Intn(n) into
// For(use).Intn(n), and r.Intn(n) into On(r, use).Intn(n).
package rand

import (
	"math"
	"math/rand"
	"os"
	"runtime/debug"
	"strings"

	"scrutineer/program"
	"scrutineer/random"
)

// setting returns a value of GODEBUG. It returns "" if the toolchain's default applies.
func setting(name string) (value string) {
	all := os.Getenv("GODEBUG")
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, one := range info.Settings {
			if one.Key == "DefaultGODEBUG" {
				all = one.Value + "," + all
			}
		}
	}
	for _, one := range strings.Split(all, ",") {
		if key, its, _ := strings.Cut(one, "="); key == name {
			value = its
		}
	}
	return value
}

var seedsItself, ignoresSeed = setting("randautoseed") != "0", setting("randseednop") != "0"

func init() {
	program.AtStart(func() {
		random.Global = random.Generator{}
		if !seedsItself || program.Build.Toolchain < 20 && program.Build.Language < 20 {
			random.Global.Seed(1)
		}
	})
}

type draw struct{ random.Draw }

func For(use random.Use) draw { return draw{random.Draw{Use: use, From: &random.Global}} }

// On returns a draw from a *rand.Rand or from a rand.Source.
func On(from any, use random.Use) draw {
	if r, ok := from.(*rand.Rand); ok {
		from = random.SourceOf(r)
	}
	return draw{random.Draw{Use: use, From: generatorOf(from.(rand.Source))}}
}

func generatorOf(source rand.Source) *random.Generator {
	if g, ok := source.(*random.Generator); ok {
		return g
	}
	return &random.Generator{Own: source}
}

func New(source rand.Source) *rand.Rand { return rand.New(generatorOf(source)) }

func (d draw) NewSource(seed int64) rand.Source {
	g := new(random.Generator)
	g.Reseed(seed, d.Use)
	return g
}

func (d draw) Seed(seed int64) {
	if d.From != &random.Global || !ignoresSeed || program.Build.Toolchain < 24 {
		d.From.Reseed(seed, d.Use)
	}
}

func below[T random.Integer](d draw, n T, real func(*rand.Rand, T) T) T {
	if n <= 0 {
		return real(shared, n) // The real function panics.
	}
	return whole(d, uint64(n), func(r *rand.Rand) T { return real(r, n) })
}

func whole[T random.Integer](d draw, n uint64, real func(*rand.Rand) T) T {
	return T(d.Below(n, func(s rand.Source64) uint64 { return uint64(real(rand.New(s))) }))
}

func (d draw) Int() int             { return whole(d, 1<<63, (*rand.Rand).Int) }
func (d draw) Int31() int32         { return whole(d, 1<<31, (*rand.Rand).Int31) }
func (d draw) Int63() int64         { return whole(d, 1<<63, (*rand.Rand).Int63) }
func (d draw) Uint32() uint32       { return whole(d, 1<<32, (*rand.Rand).Uint32) }
func (d draw) Uint64() uint64       { return whole(d, math.MaxUint64, (*rand.Rand).Uint64) }
func (d draw) Intn(n int) int       { return below(d, n, (*rand.Rand).Intn) }
func (d draw) Int31n(n int32) int32 { return below(d, n, (*rand.Rand).Int31n) }
func (d draw) Int63n(n int64) int64 { return below(d, n, (*rand.Rand).Int63n) }

func (d draw) Read(bytes []byte) (int, error) { return d.Fill(bytes) }

func (d draw) Float64() float64 {
	return d.Fraction(shared.Float64(),
		func(s rand.Source64) float64 { return rand.New(s).Float64() })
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
	NewSource, Seed, Read   = plain.NewSource, plain.Seed, plain.Read
	Perm, Shuffle           = shuffler.Perm, shuffler.Shuffle
	Int, Int31, Int63       = plain.Int, plain.Int31, plain.Int63
	Intn, Int31n, Int63n    = plain.Intn, plain.Int31n, plain.Int63n
	Uint32, Uint64          = plain.Uint32, plain.Uint64
	Float32, Float64        = plain.Float32, plain.Float64
	NormFloat64, ExpFloat64 = plain.NormFloat64, plain.ExpFloat64
)
