// Package fmt saves the time to print what nobody reads.
package fmt

import (
	"fmt"

	"scrutineer/sched"
)

func Print(values ...any) (int, error) {
	if !sched.Verbose {
		return 0, nil
	}
	sched.Printing(1)
	defer sched.Printing(-1)
	return fmt.Print(values...)
}

func Println(values ...any) (int, error) {
	if !sched.Verbose {
		return 0, nil
	}
	sched.Printing(1)
	defer sched.Printing(-1)
	return fmt.Println(values...)
}

func Printf(format string, values ...any) (int, error) {
	if !sched.Verbose {
		return 0, nil
	}
	sched.Printing(1)
	defer sched.Printing(-1)
	return fmt.Printf(format, values...)
}
