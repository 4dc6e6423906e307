package try

import "fmt"

// A Failure is a panic whose text is for the user.
type Failure string

func Fail(format string, values ...any) { panic(Failure(fmt.Sprintf(format, values...))) }

func Check(err error) {
	if err != nil {
		Fail("%v", err)
	}
}

func Must[T any](value T, err error) T {
	Check(err)
	return value
}
