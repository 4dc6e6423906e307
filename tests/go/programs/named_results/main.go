// Deferred calls change named results after a return that blocks, and after a panic.
package main

import "fmt"

func doubled(c chan int) (n int) {
	defer func() { n = n*2 + <-c }()
	return <-c
}

func unnamed(c chan int) int {
	n := <-c
	defer func() { n++ }()
	return n
}

func bare(c chan int) (n int, ok bool, _ string) {
	select {
	case n, ok = <-c:
		return
	}
}

func divide(c chan int) (n int, err error) {
	defer func() { err = fmt.Errorf("%v", recover()) }()
	n = 5
	return n / <-c, nil
}

func main() {
	c := make(chan int)
	go func() { c <- 10; c <- 1; c <- 7; c <- 8; c <- 0 }()
	fmt.Println(doubled(c), unnamed(c))
	fmt.Println(bare(c))
	fmt.Println(divide(c))
}
