// Channels carry channels, so arrows follow each other in types and in expressions.
package main

import "fmt"

type request struct {
	n     int
	reply chan<- int
}

func main() {
	outer, inner := make(chan chan int), make(chan int)
	go func() { outer <- inner; inner <- 1; outer <- inner; inner <- <-inner + 1 }()
	fmt.Println(<-<-outer)
	<-outer <- 41
	fmt.Println(<-inner)
	both := make(chan (<-chan int), 1)
	var out chan<- <-chan int = both
	out <- inner
	fmt.Println(<-both == inner)
	requests := make(chan request)
	go func() {
		for r := range requests {
			r.reply <- r.n * r.n
		}
	}()
	requests <- request{9, inner}
	fmt.Println(<-inner)
	close(requests)
}
