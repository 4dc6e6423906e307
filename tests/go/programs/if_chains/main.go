// Chains of if and else if run only the blocking inits and conditions that they reach.
package main

import "fmt"

func main() {
	c := make(chan int)
	go func() {
		for i := 0; ; i++ {
			c <- i
		}
	}()
	log := make(chan string, 4)
	for round := 0; round < 4; round++ {
		if a := <-c; round == 0 {
			fmt.Println("first", a)
		} else if b, ok := <-c; ok && round == 1 && <-c > 0 {
			fmt.Println("second", a, b)
		} else if log <- "third"; round == 2 || <-c < 0 {
			fmt.Println("third", a, b)
		} else {
			a := a + <-c
			fmt.Println("else", a, b)
		}
	}
	if close(log); func() bool { return <-log != "" }() {
		fmt.Println(len(log), <-c)
	}
}
