// Closures share captured variables across goroutines, recurse and outlive their maker.
package main

import "fmt"

func counter() (func() int, func()) {
	n, lock := 0, make(chan bool, 1)
	return func() int { return n }, func() { lock <- true; n++; <-lock }
}

func main() {
	get, add := counter()
	done := make(chan bool)
	for i := 0; i < 5; i++ {
		go func() { add(); done <- true }()
	}
	for i := 0; i < 5; i++ {
		<-done
	}
	var fib func(int, chan<- int)
	fib = func(n int, out chan<- int) {
		if n < 2 {
			out <- n
			return
		}
		c := make(chan int)
		go fib(n-1, c)
		go fib(n-2, c)
		out <- <-c + <-c
	}
	result := make(chan int)
	go func(n int) func() { return func() { go fib(n, result) } }(get() + 5)()
	fmt.Println(get(), <-result)
}
