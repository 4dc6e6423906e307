// OnceValue, OnceValues and OnceFunc with bodies that block, logged by log/slog without the time.
package main

import (
	"log/slog"
	"os"
	"sync"
	"time"
)

func withoutTime(_ []string, attribute slog.Attr) slog.Attr {
	if attribute.Key == slog.TimeKey {
		return slog.Attr{}
	}
	return attribute
}

func main() {
	options := &slog.HandlerOptions{ReplaceAttr: withoutTime}
	logger := slog.New(slog.NewTextHandler(os.Stdout, options))
	value := sync.OnceValue(func() int {
		time.Sleep(time.Millisecond)
		logger.Info("computed", "took", time.Millisecond)
		return 7
	})
	c := make(chan int)
	for range 3 {
		go func() { c <- value() }()
	}
	both := sync.OnceValues(func() (int, int) { return <-c, <-c })
	both()
	a, b := both()
	finish := sync.OnceFunc(func() { logger.With("a", a).WithGroup("g").Warn("end", "b", b+<-c) })
	finish()
	finish()
	logger.Debug("hidden")
}
