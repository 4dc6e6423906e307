// Package console keeps the user's code away from the real output and the real files. Standard
// output carries the wire, so nothing else may write to it.
package console

import (
	"fmt"
	"log"
	"os"
	"syscall"
	"time"
)

var (
	output     *os.File
	realStderr = os.Stderr
	devNull    *os.File
	isVerbose  bool
)

// Isolate discards what the code prints, and keeps the process from opening files. It is final.
func Isolate() {
	copied, err := syscall.Dup(1)
	null, nullErr := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil || nullErr != nil {
		Fatal(fmt.Sprint("the output cannot be redirected: ", err, nullErr))
	}
	output, os.Stderr = os.NewFile(uintptr(copied), "output"), os.Stdout
	devNull = null
	printTo(devNull)
	log.SetOutput(os.Stdout)
	// Go's timers need a file descriptor of their own, which the first sleep opens.
	time.Sleep(time.Nanosecond)
	if err := forbidFiles(); err != nil {
		Fatal("the real files cannot be taken away: " + err.Error())
	}
}

func printTo(file *os.File) {
	if err := syscall.Dup3(int(file.Fd()), 1, 0); err != nil {
		Fatal("the output cannot be redirected: " + err.Error())
	}
}

// Output returns the standard output that the process had before Isolate.
func Output() *os.File { return output }

// IsVerbose reports whether anybody reads what the code prints.
func IsVerbose() bool { return isVerbose }

// SetVerbose sends what the code prints to standard error, or discards it. It redirects the file
// descriptor, because most loggers have no stand-in that could call IsVerbose.
func SetVerbose(is bool) {
	switch {
	case is == isVerbose || devNull == nil: // A unit test is not isolated.
	case is:
		printTo(realStderr)
	default:
		printTo(devNull)
	}
	isVerbose = is
}

// Restore gives the real output back to a program that runs without Scrutineer.
func Restore() {
	printTo(output)
	isVerbose, os.Stderr = true, realStderr
}

// Println writes to the real standard error.
func Println(values ...any) { fmt.Fprintln(realStderr, values...) }

// Fatal ends the process, for errors that no answer on the wire can carry.
func Fatal(why string) {
	Println(why)
	os.Exit(1)
}
