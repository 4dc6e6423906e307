//go:build go1.22

// Package rand draws from sched.Dice.
package rand

import (
	"math/rand/v2"

	"scrutineer/sched"
)

func New(rand.Source) *rand.Rand { return rand.New(sched.Dice{}) }

var dice = New(nil)

var (
	Perm, Shuffle           = dice.Perm, dice.Shuffle
	Int, Int32, Int64       = dice.Int, dice.Int32, dice.Int64
	IntN, Int32N, Int64N    = dice.IntN, dice.Int32N, dice.Int64N
	Uint32, Uint64          = dice.Uint32, dice.Uint64
	UintN, Uint32N, Uint64N = dice.UintN, dice.Uint32N, dice.Uint64N
	Float32                 = func() float32 { return 0.5 }
	Float64                 = func() float64 { return 0.5 }
)

func Uint() uint           { return uint(Uint64()) }
func NormFloat64() float64 { return 0 }
func ExpFloat64() float64  { return 1 }

func N[T ~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64 |
	~uintptr](n T) T {
	if n <= 0 {
		panic("invalid argument to N")
	}
	return T(Uint64N(uint64(n)))
}
