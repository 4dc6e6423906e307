// A type switch on a received value, whose variable is a channel or a map in some clauses.
package main

import (
	"errors"
	"fmt"
)

func main() {
	values, numbers := make(chan any), make(chan int, 2)
	go func() {
		for _, v := range []any{nil, 1, chan<- int(numbers), numbers, errors.New("e"), 2.5} {
			values <- v
		}
		values <- map[string]int{"a": 1}
	}()
	for i := 0; i < 7; i++ {
		switch n := i * 10; v := (<-values).(type) {
		case nil:
			fmt.Println("nil", v)
		case int, string:
			fmt.Println("int or string", v)
		case chan<- int:
			v <- n
			close(v)
		case chan int:
			for v := range v {
				fmt.Println("element", v)
			}
		case map[string]int:
			for k, v := range v {
				fmt.Println(k, v)
			}
		case error:
			fmt.Println(v.Error())
		default:
			fmt.Printf("%T\n", v)
		}
	}
}
