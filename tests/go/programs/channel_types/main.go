// Directional and named channel types keep their methods, identity and dynamic types.
package main

import "fmt"

type queue chan int
type source <-chan int
type sink = chan<- int

func (q queue) push(n int) { q <- n }
func (s source) pop() int  { return <-s }

func fill(out sink) { out <- 2; out <- 3; close(out) }

func main() {
	q := make(queue)
	go func() { q.push(1); fill(q) }()
	var in <-chan int = q
	fmt.Println(source(in).pop(), <-(<-chan int)(q))
	for n := range source(in) {
		fmt.Println(n)
	}
	names := map[<-chan int]string{in: "q"}
	fmt.Println(names[q], in == q, q == make(queue))
	fmt.Printf("%T %T %T %T\n", q, in, sink(q), source(in))
	_, isPlain := any(q).(chan int)
	_, isQueue := any(q).(queue)
	fmt.Println(isPlain, isQueue)
}
