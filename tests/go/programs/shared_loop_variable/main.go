// Before Go 1.22, all iterations of a loop share one variable.
package main

import "fmt"

func main() {
	var readers []func() int
	for i := 0; i < 2; i++ {
		readers = append(readers, func() int { return i })
	}
	for _, v := range []int{3, 4} {
		readers = append(readers, func() int { return v })
	}
	c := make(chan int, 2)
	c <- 5
	c <- 6
	close(c)
	for v := range c {
		readers = append(readers, func() int { return v })
	}
	for _, read := range readers {
		fmt.Println(read())
	}
	places := map[*int]bool{}
	for k, v := range map[int]int{1: 1, 2: 2, 3: 3} {
		places[&k], places[&v] = true, true
	}
	fmt.Println(len(places))
}
