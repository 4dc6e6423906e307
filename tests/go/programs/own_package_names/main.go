// Variables named time, sync, rand or runtime, and names that injected code might choose.
package main

import "fmt"

type clock struct{ Second int }

func (clock) Sleep(n int) { fmt.Println("own sleep", n) }
func (clock) Now() string { return "own now" }

var sync = struct{ Mutex string }{"own mutex"}

func main() {
	time := clock{3}
	time.Sleep(time.Second)
	rand := struct{ Intn func(int) int }{func(n int) int { return n }}
	runtime, context, sim, sched := 1, 2, 3, 4
	fmt.Println(time.Now(), sync.Mutex, rand.Intn(5), runtime, context, sim, sched)
	_c, _v, _ok, _k, _0, _a0, _f := make(chan int), 1, 2, 3, 4, 5, 6
	go func(a, b int) { _c <- a + b + _f }(_a0, _0)
	select {
	case v, ok := <-_c:
		for k := range map[int]int{7: 0} {
			fmt.Println(v, ok, k, _v, _ok, _k)
		}
	}
}
