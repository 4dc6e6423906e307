// Package rand takes its numbers from package random. The rewriter turns rand.Read(b) into
// For(use).Read(b).
package rand

import (
	"io"
	"math/big"
	"math/rand"

	"scrutineer/random"
	"scrutineer/sched"
)

type draw struct{ random.Draw }

func For(use random.Use) draw { return draw{random.Draw{Use: use}} }

type reader struct{}

func (reader) Read(bytes []byte) (int, error) { return random.Draw{}.Fill(bytes) }

var Reader io.Reader = reader{}

func Read(bytes []byte) (int, error) { return Reader.Read(bytes) }

func (d draw) Read(bytes []byte) (int, error) {
	if _, isOurs := Reader.(reader); !isOurs { // The code has replaced Reader.
		return io.ReadFull(Reader, bytes)
	}
	return d.Fill(bytes)
}

func Text() string {
	const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"
	text, d := make([]byte, 26), For(random.Use{Purpose: random.ForLetter})
	for i := range text {
		text[i] = random.Letter(alphabet[d.Below(uint64(len(alphabet)), nil)])
	}
	return string(text)
}

var Int = draw{}.Int

func (d draw) Int(_ io.Reader, bound *big.Int) (*big.Int, error) {
	if bound.Sign() <= 0 {
		panic("crypto/rand: argument to Int is <= 0")
	}
	n := uint64(1) << 63
	if bound.IsInt64() {
		n = bound.Uint64()
	}
	return new(big.Int).SetUint64(d.Below(n, func(source rand.Source64) uint64 {
		if _, isFixed := source.(random.FixedSource); !isFixed || bound.BitLen() > 32 {
			return uint64(source.Int63()) % n
		}
		return n / 2
	})), nil
}

func Prime(io.Reader, int) (*big.Int, error) {
	sched.Refuse("rand.Prime is not supported: it draws until it likes the number; replace " +
		"its caller with sim.Replace")
	return nil, nil
}
