// A deferred call panics again or replaces a panic, while another goroutine panics too.
package main

import (
	"errors"
	"fmt"
)

func other() {
	done := make(chan any)
	go func() {
		defer func() { done <- recover() }()
		panic("other")
	}()
	fmt.Println(<-done)
}

func inner() {
	defer func() { panic(fmt.Errorf("wrapped: %w", recover().(error))) }()
	defer other()
	defer panic(errors.New("second"))
	panic("first")
}

func main() {
	defer func() {
		err := recover().(error)
		fmt.Println(err, "|", errors.Unwrap(err))
	}()
	inner()
}
