// Renamed, dot and blank imports, one package under two names, and a local that hides one.
package main

import (
	ctx "context"
	"fmt"
	_ "math/rand"
	. "sync"
	. "time"
	clock "time"
)

type guarded struct{ Mutex }

func main() {
	var group WaitGroup
	var g guarded
	cond, ready := NewCond(&g), false
	group.Add(1)
	go func() {
		defer group.Done()
		clock.Sleep(Millisecond)
		g.Lock()
		ready = true
		g.Unlock()
		cond.Signal()
	}()
	g.Lock()
	for !ready {
		cond.Wait()
	}
	g.Unlock()
	group.Wait()
	var timer *Timer = clock.NewTimer(clock.Millisecond)
	<-timer.C
	sleep := Sleep
	sleep(Millisecond)
	clock, cancel := ctx.WithTimeout(ctx.Background(), Millisecond)
	defer cancel()
	<-clock.Done()
	fmt.Println(ready, clock.Err())
}
