package sched

// Node is the number of the node that lives now, from 0 on.
var Node int

// Dice is a source of random numbers that always gives the same one: a seeded generator would be
// state that never repeats. A draw below a small bound is the same at all nodes, which keeps them
// symmetric. A wide draw differs from node to node, so that it can serve as an id.
type Dice struct{}

// Int63 is near the middle of its range. Its upper half ends in 555, so a draw below 10, 100 or
// 1,000 is near the middle too.
func (Dice) Int63() int64 { return 1073742555<<32 + int64(Node+1) }

// Uint64 is for math/rand/v2, which scales a draw to its bound.
func (d Dice) Uint64() uint64 { return uint64(d.Int63()) << 1 }

// Seed changes nothing.
func (Dice) Seed(int64) {}

// Read fills the bytes.
func (Dice) Read(bytes []byte) (int, error) {
	for i := range bytes {
		bytes[i] = byte(Node + 1) // small, since crypto/rand.Int draws again after a large number
	}
	return len(bytes), nil
}

// Draws is what a step has drawn.
type Draws struct{}

// BeginDraws takes the numbers of the node's tokens that still exist.
func BeginDraws([]int) {}

// IsDrawing says whether the goroutine waits for the value of its jitter.
func (*Goroutine) IsDrawing() bool { return false }
