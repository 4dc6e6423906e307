// A select, also an empty or a labelled one, ends a function that has results.
package main

import "fmt"

func either(a, b chan int) int {
	select {
	case n := <-a:
		return n
	case b <- 1:
		panic("sent")
	}
}

func poll(c chan int) string {
again:
	select {
	case <-c:
		goto again
	default:
		return "drained"
	}
}

func forever(started chan int) int {
	defer fmt.Println("not reached")
	started <- 7
	select {}
}

func main() {
	c := make(chan int)
	go forever(c)
	fmt.Println(either(c, nil))
	full := make(chan int, 1)
	full <- 1
	fmt.Println(poll(full), len(full))
}
