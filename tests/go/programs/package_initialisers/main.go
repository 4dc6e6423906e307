// Package-level variables start in dependency order, and their initialisers may block.
package main

import (
	"fmt"
	"net/textproto"
)

// This needs no network, although its package lies below net.
var header = textproto.CanonicalMIMEHeaderKey("x-leader")

var (
	last   = trace("last", first+second)
	first  = trace("first", <-numbers)
	second = trace("second", <-numbers)
	_      = trace("blank", last)
)

var numbers = func() chan int {
	fmt.Println("numbers")
	c := make(chan int)
	go func() {
		for i := 1; i <= 3; i++ {
			c <- i
		}
		close(c)
	}()
	return c
}()

func trace(name string, value int) int {
	fmt.Println(name, value)
	return value
}

func main() {
	for n := range numbers {
		fmt.Println("main", n, last, header)
	}
}
