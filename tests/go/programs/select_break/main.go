// Break and continue inside a select, with and without labels.
package main

import "fmt"

func main() {
	c := make(chan int)
	go func() {
		for i := 0; i < 7; i++ {
			c <- i
		}
	}()
outer:
	for round := 0; ; round++ {
		for {
		choice:
			select {
			case n := <-c:
				if n == 0 {
					break
				}
				if n == 1 {
					continue
				}
				switch n {
				case 2:
					break
				case 3:
					break choice
				case 4:
					continue outer
				case 6:
					break outer
				}
				fmt.Println("end of case", n)
			}
			fmt.Println("after select", round)
		}
	}
	fmt.Println("end")
}
