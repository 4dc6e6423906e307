// Sleep, After and AfterFunc fire in the order of their deadlines, and the clock moves on.
package main

import (
	"fmt"
	"time"
)

const gap = 60 * time.Millisecond

func main() {
	began, c := time.Now(), make(chan string, 3)
	go func() { time.Sleep(3 * gap); c <- "sleep" }()
	time.AfterFunc(2*gap, func() { c <- "after func" })
	go func() { <-time.After(gap); c <- "after" }()
	time.Sleep(0)
	time.Sleep(-time.Hour)
	for i := 0; i < 3; i++ {
		select {
		case text := <-c:
			fmt.Println(text)
		case <-time.After(time.Hour):
			fmt.Println("timeout")
		}
	}
	fmt.Println(time.Since(began) >= 3*gap, time.Until(began) < 0, time.Now().After(began))
	fmt.Println((<-time.After(0)).Before(began), gap, time.Unix(86400, 0).UTC().Weekday())
}
