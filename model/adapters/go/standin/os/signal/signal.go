// Package signal delivers no signal: a node ends only by a crash.
package signal

import (
	"context"
	"os"

	standin "scrutineer/standin/context"
)

func Notify(chan<- os.Signal, ...os.Signal) {}
func Stop(chan<- os.Signal)                 {}
func Ignore(...os.Signal)                   {}
func Reset(...os.Signal)                    {}

func NotifyContext(parent context.Context, _ ...os.Signal) (context.Context, context.CancelFunc) {
	return standin.WithCancel(parent)
}
