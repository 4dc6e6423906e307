// Each iteration of a three-clause loop, a map range and a channel range has its own variables.
package main

import (
	"fmt"
	"slices"
)

func main() {
	gate, results := make(chan bool), make(chan int)
	for i := 0; i < 4; i++ {
		i++
		go func() { <-gate; results <- i }()
	}
	for k, v := range map[int]int{10: 1, 20: 2} {
		go func() { <-gate; results <- k + v }()
	}
	c := make(chan int, 4)
	c <- 100
	c <- 200
	c <- 300
	c <- 400
	close(c)
	for v, ok := <-c; ok; v, ok = <-c {
		go func() { <-gate; results <- v }()
		if v == 200 {
			break
		}
	}
	for v := range c {
		go func() { <-gate; results <- v }()
	}
	close(gate)
	var all []int
	for range 8 {
		all = append(all, <-results)
	}
	slices.Sort(all)
	fmt.Println(all)
}
