// Package os has the process of a node, and its files on package disk.
package os

import (
	"fmt"
	"os"

	"scrutineer/sched"
)

func Exit(status int) { sched.ExitWith(status) }

// Copies of the program must answer alike.
func Getpid() int {
	if sched.IsInContainer {
		return 1
	}
	return 1000 + sched.Node
}

func Hostname() (string, error) { return fmt.Sprint("n", sched.Node+1), nil }

// The next life may be another node's, so it gets the environment back.
var restorers []func() error

func init() {
	sched.AtStart(func() {
		for k := len(restorers) - 1; k >= 0; k-- {
			_ = restorers[k]() // only a name that could not be set fails
		}
		restorers = nil
	})
}

func remember(name string) {
	restore := func() error { return os.Unsetenv(name) }
	if value, isSet := os.LookupEnv(name); isSet {
		restore = func() error { return os.Setenv(name, value) }
	}
	if !sched.IsLoading() {
		restorers = append(restorers, restore)
	}
}

func Setenv(name, value string) error {
	remember(name)
	return os.Setenv(name, value)
}

func Unsetenv(name string) error {
	remember(name)
	return os.Unsetenv(name)
}
