// Package fmt skips printing while nobody reads the output, which saves time.
package fmt

import (
	"fmt"

	"scrutineer/console"
	"scrutineer/sched"
)

func Print(values ...any) (int, error) {
	if !console.IsVerbose() {
		return 0, nil
	}
	sched.Printing(1)
	defer sched.Printing(-1)
	return fmt.Print(values...)
}

func Println(values ...any) (int, error) {
	if !console.IsVerbose() {
		return 0, nil
	}
	sched.Printing(1)
	defer sched.Printing(-1)
	return fmt.Println(values...)
}

func Printf(format string, values ...any) (int, error) {
	if !console.IsVerbose() {
		return 0, nil
	}
	sched.Printing(1)
	defer sched.Printing(-1)
	return fmt.Printf(format, values...)
}
