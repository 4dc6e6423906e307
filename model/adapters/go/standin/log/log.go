// Package log keeps the real time out of logs, so that a trace is the same in every run.
package log

import (
	"fmt"
	"io"
	"log"

	"scrutineer/sched"
)

const timeFlags = log.Ldate | log.Ltime | log.Lmicroseconds

func SetFlags(flags int) { log.SetFlags(flags &^ timeFlags) }

func New(out io.Writer, prefix string, flags int) *log.Logger {
	return log.New(out, prefix, flags&^timeFlags)
}

func Print(values ...any) {
	if sched.Verbose {
		_ = log.Output(2, fmt.Sprint(values...))
	}
}

func Println(values ...any) {
	if sched.Verbose {
		_ = log.Output(2, fmt.Sprintln(values...))
	}
}

func Printf(format string, values ...any) {
	if sched.Verbose {
		_ = log.Output(2, fmt.Sprintf(format, values...))
	}
}
