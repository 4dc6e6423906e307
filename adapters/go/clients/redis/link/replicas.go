// After a failover, a client may still talk to the old primary, which now rejects each write.

package link

import (
	"regexp"

	"scrutineer/datastore"
	"scrutineer/program"
	"scrutineer/random"
	"scrutineer/sched"
	"scrutineer/sim"
)

// A Rejection is an error of the server that ends a whole exchange. The patch lets go-redis parse
// it, so the caller gets the type of error that its version has.
type Rejection string

func (r Rejection) Error() string { return string(r) }

// A replica answers a write with ReadOnly, and the transaction around it with Aborted.
const (
	ReadOnly Rejection = "READONLY You can't write against a read only replica."
	Aborted  Rejection = "EXECABORT Transaction discarded because of previous errors."
)

var quotedWord = regexp.MustCompile(`["'](\w+)["']`)

// rejectionOf returns "" for a command that a replica runs. A replica may have old data, so a
// script can reach any write that it names.
func rejectionOf(c Command) Rejection {
	if IsWrite(c.Name) {
		return ReadOnly
	}
	for _, match := range quotedWord.FindAllStringSubmatch(c.Script, -1) {
		if c.Name == "EVAL" && IsWrite(match[1]) {
			return ReadOnly + Rejection(" script: "+c.Digest)
		}
	}
	return ""
}

// rejectionOfCall is like rejectionOf, but also covers transactions. It never aborts a transaction
// that writes only in scripts: its reads would need results, which a failed call does not have.
func rejectionOfCall(whole call) Rejection {
	for _, c := range whole.Commands {
		if IsWrite(c.Name) {
			return Aborted
		}
	}
	return rejectionOf(resolved(whole.Command))
}

// afterFailure chooses whether the present call has lost its connection or has reached a replica.
// It makes no choice if go-redis would repeat the call in both cases.
func (e *Exchange) afterFailure() (string, error) {
	if !datastore.MayBeRejected() {
		return "", sim.ErrLost
	}
	rejection := rejectionOfCall(e.calls[len(e.values)])
	failsExchange := e.FailsWithFirst && e.values == nil
	if rejection == "" || failsExchange && e.attempt < e.Retries || !reachesReplica() {
		return "", sim.ErrLost
	} else if rejection == Aborted {
		return "", Aborted
	} else if failsExchange && e.Session != nil { // The real client drops a connection to a replica.
		e.Session.broken = rejection
	}
	return "-" + string(rejection) + "\r\n", nil
}

var failures = &program.Site{Where: "a failed call of Redis"}

// reachesReplica has a frame of its own, so that the state distinguishes this choice from the
// choice among the errors of a lost connection.
func reachesReplica() bool {
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(failures)
	return random.AnyCase("no reply", "the error READONLY") == 1
}
