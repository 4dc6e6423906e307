// An exit is a bug unless the adapter allows it, or it follows a failure. After an intended exit
// the node is down, and may start again.

package node

import (
	"fmt"
	"strings"
	"syscall"
)

var (
	allowsAllExits bool
	allowedExits   []string
	storeErrors    []string
	systemErrors   = []string{syscall.ENOSPC.Error(), syscall.EIO.Error(),
		syscall.ECONNREFUSED.Error()}
)

// AllowExits allows the exits whose message or place contains one of the texts. Without texts it
// allows all exits.
func AllowExits(texts []string) {
	allowsAllExits = allowsAllExits || len(texts) == 0
	allowedExits = append(allowedExits, texts...)
}

// AssumedOfExits returns the assumption that follows from AllowExits, or "".
func AssumedOfExits() string {
	if allowsAllExits {
		return "each exit is meant (sim.MayExit)"
	} else if texts := allowedExits; texts != nil {
		quoted := strings.Trim(fmt.Sprintf("%q", texts), "[]")
		return "an exit is meant if it has one of these texts (sim.MayExit): " + quoted
	}
	return ""
}

// MayExit reports whether every exit counts as intended now.
func MayExit() bool {
	return Current.HasHadTrouble || Current.HasStartMetFailure || allowsAllExits
}

// IsAllowedExit reports whether the adapter has named this exit by its message or its place.
func IsAllowedExit(text string) bool { return containsAny(text, allowedExits) }

// SetStoreErrors takes a part of the text of each error that a failed call of the store may return.
func SetStoreErrors(texts []string) { storeErrors = texts }

// SocketErrors has these parts for a whole client.
var SocketErrors = []string{"EOF", "i/o timeout", syscall.ECONNRESET.Error(), syscall.EPIPE.Error(),
	syscall.ETIMEDOUT.Error()}

// QuotesFailure reports whether the user's message contains the error of a simulated failure. After
// log.Panicf("cannot save: %v", err), only the text is left of that error.
func QuotesFailure(message string) bool {
	return containsAny(message, storeErrors) || containsAny(message, systemErrors)
}

func containsAny(text string, parts []string) bool {
	for _, part := range parts {
		if strings.Contains(text, part) {
			return true
		}
	}
	return false
}
