// Since Go 1.23, no stale value arrives after Stop or Reset of a timer or a ticker.
package main

import (
	"fmt"
	"time"
)

func poll(c <-chan time.Time) string {
	select {
	case <-c:
		return "stale"
	default:
		return "empty"
	}
}

func main() {
	stopped, reset := time.NewTimer(time.Millisecond), time.NewTimer(time.Millisecond)
	ticker, slowed := time.NewTicker(time.Millisecond), time.NewTicker(time.Millisecond)
	time.Sleep(60 * time.Millisecond)
	fmt.Println(len(stopped.C), cap(stopped.C))
	fmt.Println(stopped.Stop(), poll(stopped.C))
	fmt.Println(reset.Reset(time.Hour), poll(reset.C))
	ticker.Stop()
	slowed.Reset(time.Hour)
	fmt.Println(poll(ticker.C), poll(slowed.C))
	reset.Reset(time.Millisecond)
	<-reset.C
	fmt.Println(reset.Stop())
}
