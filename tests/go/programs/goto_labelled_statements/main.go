// A label on a range or a select serves goto, break and continue at once.
package main

import "fmt"

func main() {
	m, rounds := map[string]int{"a": 1, "b": 2}, 0
entries:
	for range m {
		if rounds++; rounds < 3 {
			goto entries
		}
		if rounds == 3 {
			continue entries
		}
		break entries
	}
	fmt.Println(rounds)
	c, spare := make(chan int, 3), make(chan int, 2)
	c <- 1
	c <- 2
	c <- 3
	spare <- 4
	spare <- 5
	goto choice
choice:
	select {
	case n := <-c:
		if n == 1 {
			goto choice
		}
		if n == 2 {
			break choice
		}
		fmt.Println("not reached")
	}
elements:
	for n := range c {
		fmt.Println(n)
		if c = spare; n == 3 {
			goto elements
		}
		if n == 4 {
			continue elements
		}
		break elements
	}
}
