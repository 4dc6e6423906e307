// A go or defer statement whose only argument is a call with several results.
package main

import "fmt"

var done = make(chan bool)

func pair() (int, string) { fmt.Println("pair"); return 1, "one" }

func take(n int, s string) (int, error) {
	fmt.Println(n, s)
	done <- true
	return n, nil
}

func rest(first any, others ...any) { fmt.Println(first, others); done <- true }

func slow(c chan int) (int, int, int) { return <-c, <-c, <-c }

func main() {
	defer fmt.Println(pair())
	go take(pair())
	<-done
	go rest(pair())
	<-done
	c := make(chan int)
	go func() { c <- 1; c <- 2; c <- 3 }()
	go rest(slow(c))
	<-done
}
