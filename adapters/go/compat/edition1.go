// Edition 1 had simpler random numbers, another epoch, empty pools, and its own imitation of gob.

package compat

import (
	"fmt"
	"reflect"
)

// Epoch returns the Unix time at which a node's clock starts.
func Epoch(today int64) int64 { return until(1, 5_000_000_000, today) }

// ExemptAsRound reports whether a number near the clock counts as a constant because it is round.
// Edition 1 took each of these numbers for a timestamp.
func ExemptAsRound(isRound bool) bool { return until(1, false, isRound) }

// Draw returns a random value. Edition 1 ignored the purpose and the seed of a draw, and always
// ran the real function on the node's own fixed source.
func Draw[Source, T any](ofNode Source, real func(Source) T, today func() T) T {
	if edition == 1 {
		return real(ofNode)
	}
	return today()
}

// SharedBits returns the lowest bits of a random number that all nodes share today. In edition 1
// they differed from node to node.
func SharedBits(nodeIndex, today int) int { return until(1, nodeIndex+1, today) }

// Jitter returns the way to draw a duration. Edition 1 never explored the range of a jitter.
func Jitter[Way any](fixed, today Way) Way { return until(1, fixed, today) }

// Generator returns the generator whose seed counts. In edition 1 no seed did, so it returns nil.
func Generator[G any](today *G) *G { return until(1, nil, today) }

// RandomText returns the result of crypto/rand.Text.
func RandomText(nodeIndex int, today func() string) string {
	if edition == 1 {
		return fmt.Sprintf("RANDOMTEXTOFTHENODEWITHID%c", 'A'+nodeIndex)
	}
	return today()
}

// GlobalFraction returns the result of the function Float64 of math/rand/v2.
func GlobalFraction(today float64) float64 { return until(1, 0.5, today) }

// Pooled returns what a sync.Pool keeps of a value. The pools of edition 1 kept nothing.
func Pooled(value any) any { return until(1, nil, value) }

// NilMap returns the JSON of a nil map in a message.
func NilMap(today string) string { return until(1, "{}", today) }

// GobOmits reports whether gob leaves a field out. Edition 1 did not follow pointers for this.
func GobOmits(field reflect.Value, today func(reflect.Value) bool) bool {
	return until(1, reflect.Value.IsZero, today)(field)
}

// RPCEncoding returns the real encoding through which net/rpc passes a value. Edition 1 used none.
func RPCEncoding(today func(from, into any) error) func(from, into any) error {
	return until(1, nil, today)
}
