// Package rand draws from sched.Dice.
package rand

import (
	"fmt"
	"io"
	"math/big"

	"scrutineer/sched"
)

var Reader io.Reader = sched.Dice{}

func Read(bytes []byte) (int, error) { return Reader.Read(bytes) }

func Text() string { return fmt.Sprintf("RANDOMTEXTOFTHENODEWITHID%c", 'A'+sched.Node) }

func Int(_ io.Reader, bound *big.Int) (*big.Int, error) {
	if bound.BitLen() > 32 {
		return new(big.Int).Mod(big.NewInt(sched.Dice{}.Int63()), bound), nil
	}
	return new(big.Int).Rsh(bound, 1), nil
}
