// Package os ends a life in the place of the process.
package os

import (
	"fmt"

	"scrutineer/sched"
)

func Exit(status int) { sched.Exit(fmt.Sprintf("os.Exit(%d)", status)) }

// Copies of the program must answer alike.
func Getpid() int { return 1000 + sched.Node }

func Hostname() (string, error) { return fmt.Sprint("n", sched.Node+1), nil }
