// Range over a channel evaluates it once, and may declare, assign or drop the element.
package main

import "fmt"

func count(n int) <-chan int {
	fmt.Println("count", n)
	c := make(chan int)
	go func() {
		defer close(c)
		for i := 1; i <= n; i++ {
			c <- i
		}
	}()
	return c
}

func main() {
	c := count(4)
	for n := range c {
		c = nil
		if n == 2 {
			continue
		}
		fmt.Println(n)
	}
	var s struct{ last any }
	for s.last = range count(3) {
	}
	fmt.Println(s.last)
	for range count(2) {
		fmt.Println("tick")
	}
	c = count(3)
	for c := range c {
		c := c * 10
		fmt.Println(c)
		break
	}
	fmt.Println(<-c, <-c, <-c)
}
