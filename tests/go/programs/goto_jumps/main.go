// Goto jumps backward, and forward over go, select, send and range statements.
package main

import "fmt"

func main() {
	c, m, i := make(chan int, 4), map[int]int{1: 1}, 0
top:
	i++
	if i%2 == 1 {
		goto skip
	}
	go func(n int) { c <- n }(i)
	select {
	case n := <-c:
		fmt.Println("selected", n)
	}
	c <- i
	for k, v := range m {
		fmt.Println("entry", k, v, <-c)
	}
	c <- i
	for n := range c {
		if n == 4 {
			goto end
		}
		goto top
	}
skip:
	defer fmt.Println("skipped", i)
	m[1]++
	goto top
end:
}
