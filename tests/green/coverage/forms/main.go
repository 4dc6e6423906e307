// The forms of blocks that the programs of the comparison tests lack.
package main

import (
	"fmt"
	"regexp"
	"time"
)

// The runtime compiles a pattern only once, when the process loads.
var word = regexp.MustCompile(pattern())

func pattern() string { return `\w+` }

var unused = func() int { return 1 }

type box[T any] struct{ value T }

func (b *box[T]) get() T { return b.value }

func (box[T]) nothing() {}

func _() { fmt.Println("no code can call this") }

func sign(n int) (text string) {
	if n > 0 {
	} else /* a comment with the word else */ if func() bool { return n < 0 }() {
		panic("negative")
	} else {
	}
	switch {
	}
	switch n {
	case 0:
	case 1:
		fallthrough
	default:
		text = "some"
	}
	{
	first:
	second:
		for n < 3 {
			if n++; n == 1 {
				continue second
			} else if n == 2 {
				goto first
			}
			goto last
		}
		text = "never"
	last:
	}
	return text
}

func main() {
	go func() {
		// Only the runtime's own end of a life would run this.
		defer func() { fmt.Println("never") }()
		select {}
	}()
	select {
	case <-make(chan int):
	case <-time.After(time.Millisecond):
	}
	fmt.Println(word.FindString(sign(0)+sign(1)), (&box[int]{1}).get())
}
