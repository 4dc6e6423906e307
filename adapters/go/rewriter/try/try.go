package try

import (
	"errors"
	"fmt"
)

// A failure is a panic whose text is for the user.
type failure string

func Fail(format string, values ...any) { panic(failure(fmt.Sprintf(format, values...))) }

func Check(err error) {
	if err != nil {
		Fail("%v", err)
	}
}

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
