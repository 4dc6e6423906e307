// Misused nil and closed channels panic with the runtime's own errors.
package main

import (
	"fmt"
	"runtime"
	"time"
)

func try(f func()) {
	defer func() {
		cause := recover()
		_, isRuntime := cause.(runtime.Error)
		fmt.Println(cause, isRuntime)
	}()
	f()
}

func main() {
	var none chan int
	closed, size := make(chan int, 1), -1
	close(closed)
	try(func() { close(none) })
	try(func() { close(closed) })
	try(func() { closed <- 1 })
	try(func() { _ = make(chan int, size) })
	try(func() {
		select {
		case closed <- 1:
		default:
		}
	})
	late := make(chan int)
	go func() { time.Sleep(60 * time.Millisecond); close(late) }()
	try(func() { late <- 1 })
}
