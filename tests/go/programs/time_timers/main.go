// Stop and Reset of timers say whether the timer was pending, and a ticker ticks until it stops.
package main

import (
	"fmt"
	"time"
)

func main() {
	timer := time.NewTimer(time.Hour)
	fmt.Println(timer.Stop(), timer.Stop(), timer.Reset(time.Hour), timer.Reset(time.Millisecond))
	<-timer.C
	fmt.Println(timer.Stop())
	fired := make(chan bool)
	call := time.AfterFunc(time.Hour, func() { fired <- true })
	fmt.Println(call.C == nil, call.Reset(time.Millisecond), <-fired)
	fmt.Println(call.Reset(0), <-fired, call.Stop())
	began, ticks := time.Now(), 0
	ticker := time.NewTicker(time.Hour)
	ticker.Reset(5 * time.Millisecond)
	for range ticker.C {
		if ticks++; ticks == 3 {
			break
		}
	}
	ticker.Stop()
	fmt.Println(time.Since(began) >= 15*time.Millisecond, time.Tick(0) == nil)
	stopped := time.NewTicker(time.Hour)
	stopped.Stop()
	select {
	case <-stopped.C:
		fmt.Println("tick after stop")
	case <-timer.C:
		fmt.Println("fired twice")
	case <-time.Tick(60 * time.Millisecond):
		fmt.Println("silent")
	}
}
