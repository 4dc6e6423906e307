// Package log keeps the real time out of logs, so that a trace is the same in every run.
package log

import (
	"fmt"
	"io"
	"log"
	"os"

	"scrutineer/console"
	"scrutineer/sched"
)

const timeFlags = log.Ldate | log.Ltime | log.Lmicroseconds

func SetFlags(flags int) { log.SetFlags(flags &^ timeFlags) }

func New(out io.Writer, prefix string, flags int) *log.Logger {
	return log.New(out, prefix, flags&^timeFlags)
}

// matters reports whether a line has to be written. A line that goes to a file marks that file as a
// log, and the search must see the same files as a trace.
func matters() bool { return console.IsVerbose() || log.Writer() != io.Writer(os.Stderr) }

func Print(values ...any) {
	if matters() {
		sched.Printing(1)
		defer sched.Printing(-1)
		_ = log.Output(2, fmt.Sprint(values...))
	}
}

func Println(values ...any) {
	if matters() {
		sched.Printing(1)
		defer sched.Printing(-1)
		_ = log.Output(2, fmt.Sprintln(values...))
	}
}

func Printf(format string, values ...any) {
	if matters() {
		sched.Printing(1)
		defer sched.Printing(-1)
		_ = log.Output(2, fmt.Sprintf(format, values...))
	}
}
