// Goroutines take turns by Broadcast, and Signal wakes the one that waits for them.
package main

import (
	"fmt"
	"sync"
)

func main() {
	var mu sync.Mutex
	turns, finished := sync.NewCond(&mu), sync.Cond{L: &mu}
	turn := 0
	turns.Signal()
	for i := 3; i >= 0; i-- {
		go func(own int) {
			turns.L.Lock()
			defer turns.L.Unlock()
			for turn != own {
				turns.Wait()
			}
			fmt.Println("turn", own)
			turn++
			turns.Broadcast()
			finished.Signal()
		}(i)
	}
	mu.Lock()
	for turn < 4 {
		finished.Wait()
	}
	fmt.Println("end", mu.TryLock())
}
