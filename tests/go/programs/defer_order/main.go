// Deferred calls run last first, keep their arguments, pile up in loops and may block.
package main

import "fmt"

func produce(c chan int) {
	defer close(c)
	for i := 0; i < 3; i++ {
		defer func(n int) { c <- n }(i)
	}
	c <- 100
}

func main() {
	x := 1
	defer fmt.Println("argument", x)
	defer func() { fmt.Println("captured", x) }()
	x = 2
	c := make(chan int)
	go produce(c)
	defer fmt.Println("received early", <-c)
	for n := range c {
		fmt.Println(n)
	}
	m := map[string]int{"a": 1, "b": 2}
	first := make(chan int)
	func() {
		d := first
		defer close(d)
		defer delete(m, "a")
		d = nil
		fmt.Println(len(m), d == nil)
	}()
	fmt.Println(m, <-first)
}
