// The program's own len, cap, close, make and recover are not the builtins.
package main

import "fmt"

func len(c chan int) string { return "own len" }
func close(c chan int)      { c <- -1 }
func recover() string       { return "own recover" }

func main() {
	c := make(chan int, 1)
	go close(c)
	fmt.Println(<-c, len(c), recover())
	func() { defer close(c) }()
	cap := func(chan int) int { return 99 }
	make := func(n int) []int { return []int{n} }
	panic := func(text string) { fmt.Println(text) }
	append, delete, new := 1, 2, 3
	select {
	case n := <-c:
		panic(fmt.Sprint(n, cap(c), make(4)))
	}
	for k, v := range map[int]int{append: delete} {
		fmt.Println(k, v, new)
	}
}
