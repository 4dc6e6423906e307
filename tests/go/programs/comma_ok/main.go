// The comma-ok receive in declarations, assignments and parentheses, and with a named bool.
package main

import "fmt"

type flag bool

var ready = func() chan int { c := make(chan int, 1); c <- 9; return c }()
var global, globalOK = <-ready

func main() {
	c := make(chan int, 8)
	for i := 1; i <= 8; i++ {
		c <- i
	}
	close(c)
	a, ok := <-c
	fmt.Println(global, globalOK, a, ok)
	a, ok = (<-c)
	var b, okB = <-c
	var d, okD any = (<-(c))
	fmt.Println(a, ok, b, okB, d, okD)
	var named flag
	var boxed any
	boxed, named = <-c
	fmt.Printf("%v %T %v\n", boxed, named, named)
	var s struct{ ok bool }
	m := map[string]int{}
	m["k"], s.ok = <-c
	e, f := <-c, <-c
	_, ok = <-c
	_, _ = <-c
	fmt.Println(m, s, e, f, ok)
	if v, open := (<-c); !open {
		fmt.Println("closed", v)
	}
}
