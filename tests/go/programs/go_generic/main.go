// Go statements on generic functions with inferred, partial and explicit type arguments.
package main

import "fmt"

func put[T any](c chan<- T, value T) { c <- value }

func apply[A, B any](out chan B, f func(A) B, a A) { out <- f(a) }

func name[T any](out chan string, values ...T) { out <- fmt.Sprintf("%T", values) }

func main() {
	floats, texts := make(chan float64), make(chan string)
	go put(floats, 1)
	fmt.Println(<-floats)
	go put[string](texts, "explicit")
	fmt.Println(<-texts)
	double := func(n int) string { return fmt.Sprint(2 * n) }
	go apply(texts, double, 21)
	fmt.Println(<-texts)
	go apply[int](texts, double, 4)
	fmt.Println(<-texts)
	go name(texts, 'a', 'b')
	fmt.Println(<-texts)
	go name[error](texts)
	fmt.Println(<-texts)
	instance := put[float64]
	go instance(floats, 2.5)
	fmt.Println(<-floats)
}
