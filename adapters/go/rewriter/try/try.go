// Package try ends the rewriter's work with a message for the user. Every error is fatal, and most
// arise deep inside a walk over syntax. So they travel as panics, as they do in Go's own parser.
package try

import (
	"errors"
	"fmt"
)

// A failure is a panic whose text is for the user.
type failure string

// Fail unwinds to the nearest Catch with a formatted message.
func Fail(format string, values ...any) { panic(failure(fmt.Sprintf(format, values...))) }

// Check fails if err is not nil.
func Check(err error) {
	if err != nil {
		Fail("%v", err)
	}
}

// Must returns the value, or fails if err is not nil.
func Must[T any](value T, err error) T {
	Check(err)
	return value
}

// Catch runs the action. If the action calls Fail, Catch returns the message as an error. Any other
// panic is a bug, and passes through.
func Catch(action func()) (err error) {
	defer func() {
		cause := recover()
		if message, ok := cause.(failure); ok {
			err = errors.New(string(message))
		} else if cause != nil {
			panic(cause)
		}
	}()
	action()
	return nil
}
