// Package rand draws as package sched says. The rewriter turns rand.Read(b) into For(use).Read(b).
package rand

import (
	"fmt"
	"io"
	"math/big"
	"math/rand"

	"scrutineer/sched"
)

type draw struct{ sched.Draw }

func For(use sched.Use) draw { return draw{sched.Draw{Use: use}} }

type reader struct{}

func (reader) Read(bytes []byte) (int, error) { return sched.Draw{}.Fill(bytes) }

var Reader io.Reader = reader{}

func Read(bytes []byte) (int, error) { return Reader.Read(bytes) }

func (d draw) Read(bytes []byte) (int, error) {
	if _, isOurs := Reader.(reader); !isOurs { // the code has put its own there
		return io.ReadFull(Reader, bytes)
	}
	return d.Fill(bytes)
}

func Text() string {
	if sched.IsFirstEdition {
		return fmt.Sprintf("RANDOMTEXTOFTHENODEWITHID%c", 'A'+sched.Node)
	}
	const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"
	text, d := make([]byte, 26), For(sched.Use{Purpose: sched.ForLetter})
	for i := range text {
		text[i] = sched.Letter(alphabet[d.Below(uint64(len(alphabet)), nil)])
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
	return new(big.Int).SetUint64(d.Below(n, func(dice rand.Source64) uint64 {
		if bound.BitLen() > 32 || sched.IsTimeReal() {
			return uint64(dice.Int63()) % n
		}
		return n / 2
	})), nil
}

func Prime(io.Reader, int) (*big.Int, error) {
	sched.Refuse("rand.Prime is not supported: it draws until it likes the number; replace " +
		"its caller with sim.Replace")
	return nil, nil
}
