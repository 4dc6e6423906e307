// Atomic values, pointers and counters, and loops that spin until another goroutine writes.
package main

import (
	"fmt"
	"sync/atomic"
)

func main() {
	var flag, lock int32
	var count atomic.Int64
	var value atomic.Value
	var pointer atomic.Pointer[string]
	go atomic.StoreInt32(&flag, 1)
	for atomic.LoadInt32(&flag) == 0 {
	}
	plain := 0
	for i := 0; i < 4; i++ {
		go func() {
			for !atomic.CompareAndSwapInt32(&lock, 0, 1) {
			}
			plain++
			atomic.StoreInt32(&lock, 0)
			count.Add(1)
		}()
	}
	for count.Load() < 4 {
	}
	fmt.Println(plain, value.Load(), pointer.Load() == nil)
	text := "published"
	go func() { value.Store(1); pointer.Store(&text) }()
	for pointer.Load() == nil {
	}
	fmt.Println(*pointer.Load(), value.Swap(2), value.CompareAndSwap(2, 3), value.Load())
}
