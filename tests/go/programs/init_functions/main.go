// Init functions run in order, may sleep, and may start a goroutine that main uses.
package main

import (
	"fmt"
	"sync"
	"time"
)

var requests, replies = make(chan int), make(chan int)
var held sync.Mutex
var began = time.Now()

func init() {
	fmt.Println("first init")
	held.Lock()
	go func() {
		for n := range requests {
			replies <- n * 2
		}
	}()
}

func main() {
	requests <- 2
	fmt.Println("main", <-replies, held.TryLock(), time.Since(began) >= time.Millisecond)
}

func init() {
	time.Sleep(time.Millisecond)
	requests <- 1
	fmt.Println("second init", <-replies)
}
