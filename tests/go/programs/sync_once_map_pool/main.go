// Once holds back other callers and counts a panic as done; Map and Pool with blocking callbacks.
package main

import (
	"fmt"
	"sync"
	"time"
)

func main() {
	var once, failed sync.Once
	var m sync.Map
	value, seen := 0, make(chan int)
	for i := 0; i < 3; i++ {
		go func(n int) {
			once.Do(func() { time.Sleep(time.Millisecond); value++ })
			m.Store(n, n*10)
			seen <- value
		}(i)
	}
	fmt.Println(<-seen, <-seen, <-seen)
	func() {
		defer func() { fmt.Println(recover()) }()
		failed.Do(func() { panic("once") })
	}()
	failed.Do(func() { fmt.Println("not reached") })
	fmt.Println(m.LoadOrStore(1, 0))
	fmt.Println(m.LoadAndDelete(2))
	fmt.Println(m.Load(2))
	sum := 0
	m.Range(func(k, v any) bool {
		go func() { m.Delete(k); seen <- v.(int) + 1 }()
		sum += <-seen
		return true
	})
	pool := sync.Pool{New: func() any { go func() { seen <- 7 }(); return <-seen }}
	fmt.Println(sum, pool.Get(), new(sync.Pool).Get())
	pool.Put(8)
	fmt.Println(pool.Get(), pool.Get())
}
