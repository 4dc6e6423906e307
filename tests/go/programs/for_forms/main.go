// Every form of for, with channel operations in the init, condition and post statements.
package main

import "fmt"

func feed(values ...int) chan int {
	c := make(chan int)
	go func() {
		defer close(c)
		for _, v := range values {
			c <- v
		}
	}()
	return c
}

func main() {
	c := feed(1, 3, 1, 3, 1, 3)
	for i := <-c; i < <-c; i += <-c {
		fmt.Println("clauses", i)
	}
	c = feed(1, 2, 3)
	for v, ok := <-c; ok; v, ok = <-c {
		if v == 2 {
			continue
		}
		fmt.Println("comma-ok", v)
	}
	c = feed(1, 1)
	for <-c > 0 {
		fmt.Println("condition")
	}
	out := make(chan int, 3)
	for out <- 0; len(out) < cap(out); out <- len(out) {
	}
	for close(out); ; <-out {
		if len(out) == 0 {
			break
		}
		fmt.Println("left", len(out))
	}
	for {
		fmt.Println("once")
		break
	}
}
