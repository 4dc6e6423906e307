// A go statement evaluates its function, then its arguments, before the goroutine starts.
package main

import "fmt"

var gate, done = make(chan bool), make(chan bool)

func trace(name string, value int) int {
	fmt.Println("evaluate", name)
	return value
}

func pick() func(int, int) {
	fmt.Println("evaluate function")
	return func(a, b int) { <-gate; fmt.Println("run", a, b); done <- true }
}

func main() {
	go pick()(trace("a", 1), trace("b", 2))
	fmt.Println("started")
	gate <- true
	<-done
	x, array := 1, [2]int{1, 2}
	f := func(n int, a [2]int) { <-gate; fmt.Println(n, a); done <- true }
	go f(x, array)
	x, array[0], f = 2, 9, nil
	gate <- true
	<-done
	source := make(chan int)
	go func() { source <- 7 }()
	go func(n int) { fmt.Println(n, x, array); done <- true }(<-source)
	<-done
}
