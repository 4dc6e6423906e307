// The program's own Context type is the parent of standard contexts and cancels them.
package main

import (
	"context"
	"fmt"
	"time"
)

type manual struct{ done chan struct{} }

func (manual) Deadline() (time.Time, bool) { return time.Time{}, false }
func (m manual) Done() <-chan struct{}     { return m.done }
func (manual) Value(key any) any           { return map[any]any{"name": "manual"}[key] }

func (m manual) Err() error {
	select {
	case <-m.done:
		return context.Canceled
	default:
		return nil
	}
}

type wrapper struct{ context.Context }

func main() {
	own := manual{make(chan struct{})}
	child, cancel := context.WithCancel(own)
	defer cancel()
	grandchild, stop := context.WithTimeout(wrapper{child}, time.Hour)
	defer stop()
	fmt.Println(grandchild.Value("name"), grandchild.Err())
	close(own.done)
	<-grandchild.Done()
	fmt.Println(child.Err(), grandchild.Err())
}
