// Len, cap and close of buffered, unbuffered and nil channels, and a sender that must wait.
package main

import "fmt"

func main() {
	var none chan int
	c := make(chan int, uint8(2))
	fmt.Println(len(none), cap(none), cap(make(chan int)), len(c), cap(c))
	c <- 1
	c <- 2
	fmt.Println(len(c), cap(c))
	sent := make(chan struct{})
	go func() { c <- 3; close(sent) }()
	fmt.Println(<-c)
	<-sent
	close(c)
	fmt.Println(len(c), cap(c))
	for len(c) > 0 {
		fmt.Println(<-c)
	}
	fmt.Println(<-c, len(c))
	empty := make(chan struct{}, 1e3)
	empty <- struct{}{}
	const fixed = len([3]chan int{})
	fmt.Println(len(empty), cap(empty), fixed)
}
