// A nil channel blocks for ever, and switches off its case of a select.
package main

import (
	"fmt"
	"time"
)

func main() {
	var none chan int
	go func() { none <- 1; fmt.Println("sent") }()
	go func() { <-none; fmt.Println("received") }()
	go func() {
		for range none {
		}
		fmt.Println("ranged")
	}()
	a, b := make(chan int), make(chan int)
	go func(c chan int) { c <- 1; c <- 2; close(c) }(a)
	go func(c chan int) { c <- 10; close(c) }(b)
	sum := 0
	for a != nil || b != nil {
		select {
		case n, ok := <-a:
			if sum += n; !ok {
				a = nil
			}
		case n, ok := <-b:
			if sum += n; !ok {
				b = nil
			}
		case none <- 1:
			fmt.Println("selected")
		}
	}
	time.Sleep(60 * time.Millisecond)
	fmt.Println(sum)
}
