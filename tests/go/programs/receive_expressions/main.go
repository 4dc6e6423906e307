// Receives inside operators, literals, indexes, calls and short-circuit conditions.
package main

import "fmt"

type point struct{ x, y int }

func main() {
	c := make(chan int)
	go func() {
		for i := 1; i <= 14; i++ {
			c <- i
		}
	}()
	<-c
	(<-c)
	fmt.Println(<-c*10+<-c, -<-c, float64(<-c)/4)
	fmt.Println(point{<-c, <-c}, map[string]int{"k": <-c}, "abcdefghijkl"[<-c:])
	fmt.Println(len(c) > 0 && <-c > 0, len(c) == 0 || <-c > 0, <-c < <-c)
	sum := 100
	sum -= <-c
	_ = <-c
	pointers, functions := make(chan *point, 2), make(chan func(int) int, 1)
	p := &point{1, 2}
	pointers <- p
	pointers <- p
	(<-pointers).x++
	functions <- func(n int) int { return n + 1 }
	fmt.Println(*<-pointers, (<-functions)(sum))
}
