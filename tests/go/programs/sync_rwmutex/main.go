// Readers share an RWMutex, and a waiting writer keeps new readers out.
package main

import (
	"fmt"
	"sync"
	"time"
)

func main() {
	var mu sync.RWMutex
	value, seen := 0, make(chan int)
	mu.RLock()
	fmt.Println(mu.TryRLock(), mu.TryLock())
	mu.RUnlock()
	go func() { mu.Lock(); value = 1; mu.Unlock() }()
	for mu.TryRLock() {
		mu.RUnlock()
		time.Sleep(time.Millisecond)
	}
	go func() {
		reader := mu.RLocker()
		reader.Lock()
		n := value
		reader.Unlock()
		seen <- n
	}()
	fmt.Println(value)
	mu.RUnlock()
	fmt.Println(<-seen)
	mu.Lock()
	fmt.Println(mu.TryRLock())
}
