// Switch with blocking inits, tags and cases, with fallthrough and with a default in the middle.
package main

import "fmt"

func main() {
	c := make(chan int)
	go func() {
		for i := 0; ; i++ {
			c <- i
		}
	}()
	switch base := <-c; base + <-c + 2 {
	case <-c, <-c, <-c:
		fmt.Println("matched")
		fallthrough
	default:
		fmt.Println("default", <-c)
		fallthrough
	case <-c:
		fmt.Println("last", <-c)
	}
	switch <-c; {
	case <-c < 0:
		fmt.Println("negative")
	case <-c > 0:
		select {
		case n := <-c:
			fmt.Println("selected", n)
		}
		fallthrough
	case false:
		if <-c > 0 {
			break
		}
		fmt.Println("not reached")
	}
	switch <-c {
	}
	fmt.Println(<-c)
}
