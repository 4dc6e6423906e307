// Range over integers and functions, with bodies that block, defer, continue and return.
package main

import (
	"fmt"
	"iter"
)

func numbered(c chan int) iter.Seq2[int, int] {
	return func(yield func(int, int) bool) {
		defer fmt.Println("iterator ends")
		for i := 0; yield(i, <-c); i++ {
		}
	}
}

func find(c chan int) int {
outer:
	for round := range uint8(3) {
		for i, v := range numbered(c) {
			defer fmt.Println("deferred", round, i, v)
			select {
			case n := <-c:
				if n == 4 {
					continue outer
				}
				if n == 8 {
					return n
				}
			}
		}
	}
	return -1
}

func main() {
	c := make(chan int)
	go func() {
		for i := range 10 {
			c <- i + 1
		}
	}()
	fmt.Println(find(c))
	for range <-c - 7 {
		fmt.Println("twice")
	}
	for range func(yield func() bool) { yield() } {
		fmt.Println(<-c)
	}
}
