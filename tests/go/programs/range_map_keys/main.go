// Range over maps whose keys are interfaces, structs, arrays, pointers, channels and NaN.
package main

import (
	"fmt"
	"math"
)

type pair struct {
	name string
	rest any
}

func total[K comparable](m map[K]int) (sum int) {
	for k, v := range m {
		sum += v + 100*m[k]
	}
	return sum
}

func main() {
	sum := 0
	mixed := map[any]int{nil: 1, 1: 2, int8(1): 4, "1": 8, [1]int{1}: 16, new(int): 32, true: 64}
	for k, v := range mixed {
		sum += v + mixed[k]
	}
	for k, v := range map[pair]int{{"a", nil}: 1, {"a", 2}: 2, {"b", pair{}}: 3} {
		sum += v * len(k.name)
	}
	fmt.Println(sum)
	fmt.Println(total(map[*int]int{new(int): 1, new(int): 2, nil: 4}))
	fmt.Println(total(map[chan int]int{make(chan int): 1, make(chan int): 2}))
	fmt.Println(total(map[[2]bool]int{{true}: 1, {false, true}: 2}))
	fmt.Println(total(map[complex128]int{1i: 1, 1: 2}))
	nan := math.NaN()
	fmt.Println(total(map[float64]int{nan: 1, -nan: 2, 0: 4, math.Inf(1): 8}))
}
