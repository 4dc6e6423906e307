// Contexts with causes, AfterFunc and WithoutCancel.
package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

type key struct{}

func main() {
	parent, cancel := context.WithCancelCause(context.WithValue(context.Background(), key{}, 1))
	detached := context.WithoutCancel(parent)
	called := make(chan error)
	late := context.AfterFunc(parent, func() { called <- context.Cause(parent) })
	early := context.AfterFunc(parent, func() { fmt.Println("not reached") })
	fmt.Println(early(), early(), context.Cause(parent))
	cancel(errors.New("first"))
	cancel(errors.New("second"))
	fmt.Println(<-called, parent.Err(), late())
	fmt.Println(detached.Err(), detached.Done() == nil, detached.Value(key{}))
	timed, stop := context.WithTimeoutCause(detached, time.Millisecond, errors.New("slow"))
	defer stop()
	<-timed.Done()
	context.AfterFunc(timed, func() { called <- timed.Err() })
	fmt.Println(<-called, context.Cause(timed))
}
