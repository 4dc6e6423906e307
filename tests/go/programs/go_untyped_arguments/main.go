// Untyped constants, shifts, comparisons and nil take the types of a goroutine's parameters.
package main

import (
	"fmt"
	"time"
)

type flag bool
type word string

const huge = 1 << 70

var done = make(chan bool)

func show(values ...any) {
	for _, v := range values {
		fmt.Printf("%T=%v ", v, v)
	}
	fmt.Println()
	done <- true
}

func main() {
	go func(a float32, b uint8, c time.Duration, d word) { show(a, b, c, d) }(1, 'a', 5, "w")
	<-done
	go func(a float64, b uint64, c complex64) { show(a, b, c) }(huge, 1<<63, 2)
	<-done
	go func(p *int, s []int, e error, c chan int) { show(p, s, e, c == nil) }(nil, nil, nil, (nil))
	<-done
	n := 33
	go func(a flag, b flag, c uint8, d int64) { show(a, b, c, d) }(n > 2, !true, 1<<n, 1.0<<n)
	<-done
	go show(1, 2.0, 'c', "d", nil, n == 33, huge>>68)
	<-done
}
