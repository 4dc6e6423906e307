// Go statements on builtins; the effects of copy and delete stay unread, as nothing orders them.
package main

import "fmt"

func main() {
	c := make(chan int)
	old := c
	go close(c)
	c = nil
	_, ok := <-old
	fmt.Println(ok, c == nil)
	source := make(chan chan string, 1)
	inner := make(chan string)
	source <- inner
	go close(<-source)
	fmt.Printf("%q %d\n", <-inner, len(source))
	key := func() string { fmt.Println("key"); return "a" }
	go delete(map[string]int{"a": 1}, key())
	go delete(map[float64]int{1: 1}, 1)
	go copy(make([]byte, 2), "ab")
	go recover()
	go print()
	fmt.Println("end")
}
