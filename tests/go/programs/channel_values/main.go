// A send converts its value to the element type, copies it, and keeps nil apart from typed nil.
package main

import (
	"errors"
	"fmt"
)

type failure struct{}
type flag bool

func (*failure) Error() string { return "failure" }

func main() {
	values := make(chan any)
	go func() {
		defer close(values)
		values <- nil
		values <- 1
		values <- (*int)(nil)
		values <- []int(nil)
		values <- errors.New("e")
	}()
	for v := range values {
		fmt.Printf("%T %v\n", v, v == nil)
	}
	errs := make(chan error, 2)
	errs <- nil
	errs <- (*failure)(nil)
	select {
	case err, ok := <-errs:
		fmt.Println(err, ok, <-errs == nil)
	}
	floats, flags, arrays := make(chan float32, 1), make(chan flag, 1), make(chan [2]int, 1)
	array := [2]int{1, 2}
	floats <- 1
	flags <- array[0] < array[1]
	arrays <- array
	array[0] = 9
	fmt.Println(<-floats/2, <-flags, <-arrays)
}
