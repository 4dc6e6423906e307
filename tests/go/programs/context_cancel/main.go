// Cancellation reaches the children of a context but not its parent, and values are inherited.
package main

import (
	"context"
	"fmt"
)

type key string

func main() {
	root := context.WithValue(context.Background(), key("a"), 1)
	parent, cancelParent := context.WithCancel(root)
	child, cancelChild := context.WithCancel(context.WithValue(parent, key("a"), 2))
	sibling, cancelSibling := context.WithCancel(parent)
	defer cancelChild()
	fmt.Println(child.Value(key("a")), sibling.Value(key("a")), child.Value("a"))
	fmt.Println(root.Done() == nil, context.Background().Err(), child.Done() == child.Done())
	cancelSibling()
	cancelSibling()
	fmt.Println(sibling.Err(), parent.Err(), child.Err())
	result := make(chan error)
	go func() {
		select {
		case <-root.Done():
		case <-child.Done():
			result <- child.Err()
		}
	}()
	go cancelParent()
	fmt.Println(<-result == context.Canceled)
	late, cancelLate := context.WithCancel(child)
	defer cancelLate()
	fmt.Println(late.Err())
}
