// Timeouts and deadlines: the earlier one wins, a past one is over, and the first error stays.
package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

func main() {
	parent, cancel := context.WithTimeout(context.Background(), 60*time.Millisecond)
	child, cancelChild := context.WithTimeout(parent, time.Hour)
	defer cancelChild()
	first, _ := parent.Deadline()
	second, ok := child.Deadline()
	fmt.Println(first.Equal(second), ok)
	<-child.Done()
	cancel()
	fmt.Println(errors.Is(child.Err(), context.DeadlineExceeded), parent.Err())
	fmt.Println(time.Now().Before(first))
	past, cancelPast := context.WithDeadline(context.Background(), first.Add(-time.Hour))
	defer cancelPast()
	fmt.Println(past.Err())
	far, cancelFar := context.WithDeadline(context.Background(), time.Now().Add(time.Hour))
	fmt.Println(far.Err())
	time.AfterFunc(time.Millisecond, cancelFar)
	<-far.Done()
	fmt.Println(far.Err())
}
