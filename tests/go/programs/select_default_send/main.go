// Select with default in any position, and send cases that convert their values.
package main

import "fmt"

func main() {
	c := make(chan float64, 1)
	for i := 0; i < 2; i++ {
		select {
		default:
			fmt.Println("full")
		case c <- 3:
			fmt.Println("sent")
		}
	}
	errs := make(chan error)
	go func() { errs <- <-errs }()
	select {
	case c <- 4:
		fmt.Println("not reached")
	case errs <- nil:
		fmt.Println(<-errs, <-c/2)
	}
	select {
	default:
	}
	own := make(chan int)
	select {
	case own <- 1:
		fmt.Println("met itself")
	default:
		fmt.Println("no partner")
	case <-own:
		fmt.Println("met itself")
	}
}
