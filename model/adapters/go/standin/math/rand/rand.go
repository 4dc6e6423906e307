// Package rand draws from sched.Dice.
package rand

import (
	"math/rand"

	"scrutineer/sched"
)

func NewSource(int64) rand.Source { return sched.Dice{} }
func New(rand.Source) *rand.Rand  { return rand.New(sched.Dice{}) }

var dice = New(nil)

var (
	Seed, Read, Perm, Shuffle = dice.Seed, sched.Dice{}.Read, dice.Perm, dice.Shuffle
	Int, Int31, Int63         = dice.Int, dice.Int31, dice.Int63
	Intn, Int31n, Int63n      = dice.Intn, dice.Int31n, dice.Int63n
	Uint32, Uint64            = dice.Uint32, dice.Uint64
	Float32, Float64          = dice.Float32, dice.Float64
)

// The real ones draw until they like the number.
func NormFloat64() float64 { return 0 }
func ExpFloat64() float64  { return 1 }
