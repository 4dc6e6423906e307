// Package os simulates the process of a node, and keeps its files in package disk.
package os

import (
	"os"

	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
)

func Exit(status int) { sched.ExitWith(status) }

// Getpid depends only on the node, because all copies of the program must give the same answers.
func Getpid() int {
	if node.IsInContainer {
		return 1
	}
	return 1000 + node.Index
}

func Hostname() (string, error) { return node.Name(node.Index), nil }

// restorers undo the changes to the environment, because the next incarnation may be another node.
var restorers []func() error

func init() {
	program.AtStart(func() {
		for k := len(restorers) - 1; k >= 0; k-- {
			_ = restorers[k]() // Restoring fails only for a name that could not be set either.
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
