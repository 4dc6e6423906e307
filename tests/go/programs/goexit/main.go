// Goexit runs deferred calls, which may block, and recover does not stop it.
package main

import (
	"fmt"
	"runtime"
	"sync"
)

func leave(c chan string) {
	defer func() { c <- fmt.Sprint("inner ", recover()) }()
	runtime.Goexit()
}

func main() {
	c := make(chan string)
	var mu sync.Mutex
	go func() {
		defer close(c)
		mu.Lock()
		defer mu.Unlock()
		defer func() { c <- "outer" }()
		leave(c)
		c <- "not reached"
	}()
	for text := range c {
		fmt.Println(text)
	}
	fmt.Println(mu.TryLock())
	go runtime.Goexit()
	done := make(chan bool)
	go func() { defer close(done); defer runtime.Goexit() }()
	fmt.Println(<-done)
}
