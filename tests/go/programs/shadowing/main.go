// Variables, constants and types shadow a channel, and the channel is back after each block.
package main

import "fmt"

var c = make(chan int, 3)

func main() {
	c <- 1
	{
		c := []int{<-c, 2}
		for _, c := range c {
			fmt.Println(c)
		}
		fmt.Println(len(c), cap(c))
	}
	{
		const c = "ab"
		const size = len(c)
		for i := range c {
			fmt.Println(i, size)
		}
	}
	{
		type c map[int]string
		for _, c := range (c{1: "type"}) {
			fmt.Println(c, len(c))
		}
	}
	c <- 3
	select {
	case c := <-c:
		fmt.Println(c + 1)
	}
	done := make(chan bool)
	go func(c chan<- bool, done int) { fmt.Println(done); c <- true }(done, cap(c))
	<-done
}
