// Select cases assign to variables, fields, map elements, slice elements and pointers.
package main

import "fmt"

type flag bool

func main() {
	c := make(chan int, 6)
	var never chan int
	var s struct{ n int }
	var boxed any
	var ok flag
	x, m, list, p := 0, map[string]int{}, []int{0, 0}, new(int)
	on := func(is bool) chan int {
		if is {
			return c
		}
		return never
	}
	for i := 0; i < 6; i++ {
		c <- i + 1
		select {
		case x = <-on(i == 0):
		case s.n = (<-on(i == 1)):
		case m["k"], ok = <-on(i == 2):
		case list[1], _ = <-on(i == 3):
		case *p, boxed = <-on(i == 4):
		case x, ok := (<-on(i == 5)):
			fmt.Println("inner", x, ok)
		}
	}
	fmt.Println(x, s, m, ok, list, *p, boxed)
}
