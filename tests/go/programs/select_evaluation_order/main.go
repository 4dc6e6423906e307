// Select evaluates channels and sent values once in source order, and only the chosen target.
package main

import "fmt"

func trace[T any](name string, value T) T {
	fmt.Println(name)
	return value
}

func main() {
	ready, idle, source := make(chan int, 1), make(chan int), make(chan int)
	ready <- 5
	go func() { source <- 1; source <- 2 }()
	var slots [3]int
	select {
	case slots[trace("unused target", 0)] = <-trace("first channel", idle):
	case trace("second channel", idle) <- trace("second value", <-source):
	case slots[trace("target", <-source)] = <-trace("third channel", ready):
		fmt.Println("body", slots)
	case trace("fourth channel", (chan int)(nil)) <- trace("fourth value", 4):
	}
	old := ready
	swap := func() int { ready = nil; return 8 }
	select {
	case <-idle:
	case trace("before the swap", ready) <- swap():
		fmt.Println(<-old, ready == nil)
	}
	trace("send channel", old) <- trace("send value", 1)
}
