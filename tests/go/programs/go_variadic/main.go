// Go statements on variadic functions: no arguments, several, a shared slice and a spread nil.
package main

import "fmt"

var gate, done = make(chan bool), make(chan bool)

func list(tag string, values ...int) {
	<-gate
	fmt.Println(tag, values, values == nil)
	done <- true
}

func count(values ...any) { <-gate; fmt.Println(len(values), values); done <- true }

func release() { gate <- true; <-done }

func main() {
	go list("none")
	release()
	go list("three", 1, 2, 3)
	release()
	shared := []int{4, 5}
	go list("shared", shared...)
	shared[0] = 6
	release()
	go list("nil", nil...)
	release()
	go count(nil)
	release()
	go count([]any{1, "a"})
	release()
	go count([]any{1, "a"}...)
	release()
}
