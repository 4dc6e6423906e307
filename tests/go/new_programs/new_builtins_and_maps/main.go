// Min, max and clear, the iterators of maps and slices, and the ranges of math/rand/v2.
package main

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"time"
)

func main() {
	c := make(chan int)
	go func() {
		for _, n := range slices.Backward([]int{1, 2, 3, 4}) {
			c <- n
		}
	}()
	fmt.Println(min(<-c, <-c), max(<-c, <-c, len(c)))
	m := map[string]int{"b": 2, "c": 3, "a": 1}
	fmt.Println(slices.Sorted(maps.Keys(m)), slices.Sorted(maps.Values(m)))
	floats, visits := map[float64]int{math.NaN(): 1, math.NaN(): 2, 3: 3}, 0
	for range floats {
		clear(floats)
		visits++
	}
	func() { defer clear(m) }()
	go clear([]int{1})
	fmt.Println(visits, len(floats), m)
	ok := true
	for range 20 {
		n, d, f := rand.IntN(5), rand.N(time.Second), rand.Float64()
		ok = ok && n >= 0 && n < 5 && d >= 0 && d < time.Second && f >= 0 && f < 1
	}
	own := rand.New(rand.NewPCG(1, 2))
	fmt.Println(own.Uint64(), own.IntN(1000000), rand.New(rand.NewChaCha8([32]byte{1})).Uint32())
	fmt.Println(ok, own.Uint64N(9) < 9, slices.Sorted(slices.Values(rand.Perm(4))))
}
