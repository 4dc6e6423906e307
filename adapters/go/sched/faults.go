// Writes and dials that fail.

package sched

import (
	"strings"
	"syscall"

	"scrutineer/choice"
)

// A Fault is a kind of operation that may fail, by its name on the wire.
type Fault string

const (
	WriteFault Fault = "write"
	DialFault  Fault = "dial"
)

// AdapterFile is the path of the file that calls sim.Main.
var AdapterFile string

// Fails counts an operation that may fail, and says whether it does. `what` is for a trace. Loggers
// never fail, nor does what the adapter itself does in a start.
func Fails(kind Fault, what ...string) bool {
	if !Live.way.CountsFaults && Live.way.Fault != kind || me == outside || me == loader ||
		Live.isEnding || IsLogging() || Live.number == 0 && innermostFrame("").File == AdapterFile {
		return false
	}
	count := &Live.Writes
	if kind == DialFault {
		count = &Live.Dials
	}
	if *count++; kind != Live.way.Fault || *count != Live.way.FaultAt {
		return false
	}
	Live.HasHadTrouble = true
	Live.Failure = me.name() + " fails to " + strings.Join(what, " ") + " at " + Callers()
	Say(Live.Failure)
	return true
}

// StoreErrors has a part of the text of each error that a failed call of the store may return.
var StoreErrors []string

func quotesFailure(text string) bool {
	for _, part := range StoreErrors {
		if strings.Contains(text, part) && !choice.IsOldEdition {
			return true
		}
	}
	for _, number := range []syscall.Errno{syscall.ENOSPC, syscall.EIO, syscall.ECONNREFUSED} {
		if strings.Contains(text, number.Error()) {
			return true
		}
	}
	return false
}
