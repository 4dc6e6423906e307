// Line numbers stay the same in and after a select, a go statement and a range.
package main

import (
	"fmt"
	"runtime"
)

func line() int {
	_, _, n, _ := runtime.Caller(1)
	return n
}

func main() {
	c := make(chan int, 1)
	select {
	case c <- line():
		fmt.Println("in select", <-c, line())
	case <-make(chan int):
	}
	fmt.Println("after select", line())
	go func(a, b int) {
		fmt.Println("in go", a, b, line())
		c <- line()
		close(c)
	}(
		line(),
		line(),
	)
	after := line()
	for n := range c {
		fmt.Println("in range", n, line())
	}
	fmt.Println("after go", after)
	for _, n := range map[int]int{
		0: line(),
	} {
		fmt.Println("in map range", n, line())
	}
	fmt.Println("after range", line())
}
