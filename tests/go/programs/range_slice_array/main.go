// Range with blocking bodies over a slice, a copied array, and pointers to arrays.
package main

import "fmt"

func main() {
	in, out := make(chan int), make(chan int)
	go func() {
		for n := range in {
			out <- n
		}
	}()
	echo := func(n int) int { in <- n; return <-out }
	list := []int{1, 2, 3}
	for i, v := range list {
		list[2] = 30
		list = append(list, i)
		fmt.Println("slice", i, echo(v))
	}
	array := [2]int{1, 2}
	for i, v := range array {
		array[1] = 20
		fmt.Println("array", i, echo(v))
	}
	for i, v := range &array {
		array[1] = 200
		fmt.Println("pointer", i, echo(v))
	}
	var none *[2]int
	for i := range none {
		fmt.Println("nil pointer", echo(i))
	}
	for range [...]int{echo(1), echo(2)} {
		fmt.Println("literal")
	}
}
