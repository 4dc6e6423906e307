// Recover works only in the deferred call itself, also after that call has blocked.
package main

import "fmt"

func indirect() any { return recover() }

func handler(c chan string) {
	c <- "unwinding"
	c <- fmt.Sprint("indirect ", indirect())
	c <- fmt.Sprint("direct ", recover())
	c <- fmt.Sprint("again ", recover())
}

type guard struct{}

func (guard) catch() { fmt.Println("method", recover()) }

func main() {
	c := make(chan string)
	go func() {
		defer close(c)
		defer handler(c)
		panic("boom")
	}()
	for text := range c {
		fmt.Println(text, recover())
	}
	defer guard{}.catch()
	var missing func()
	defer missing()
	fmt.Println("a nil function fails only when it runs")
}
