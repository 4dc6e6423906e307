// Channel operations and ranges on values whose type is a type parameter.
package main

import "fmt"

type pipe chan int
type scores map[string]int

func values[M ~map[K]V, C ~chan V, K comparable, V any](m M, c C) {
	defer close(c)
	for _, v := range m {
		c <- v
	}
}

func sum[C interface{ ~chan T | ~<-chan T }, T ~int | ~float64](c C) (total T) {
	for v := range c {
		total += v
	}
	return total
}

func poll[C ~chan T, T any](c C) (value T, ok bool) {
	select {
	case value, ok = <-c:
	default:
	}
	return
}

func size[T ~string | ~[]int | ~chan int](v T) int { return len(v) }

func main() {
	p := make(pipe)
	go values(scores{"a": 1, "b": 2, "c": 4}, p)
	fmt.Println(sum[pipe, int](p))
	p = make(pipe, 2)
	p <- 8
	fmt.Println(size(p), size("abc"), size([]int{1, 2}))
	fmt.Println(poll(p))
	fmt.Println(poll(p))
}
