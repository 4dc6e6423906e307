// After a failover, a client may still talk to the old primary, which now rejects each write.

package link

import (
	"encoding/json"
	"regexp"

	"scrutineer/clients/redis/store"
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
func rejectionOf(c store.Command) Rejection {
	if store.IsWrite(c.Name) {
		return ReadOnly
	}
	for _, match := range quotedWord.FindAllStringSubmatch(c.Script, -1) {
		if c.Name == "EVAL" && store.IsWrite(match[1]) {
			return ReadOnly + Rejection(" script: "+c.Digest)
		}
	}
	return ""
}

// rejectionOfCall is like rejectionOf, but also covers transactions. It never aborts a transaction
// that writes only in scripts: its reads would need results, which a failed call does not have.
func rejectionOfCall(call store.Call) Rejection {
	for _, c := range call.Commands {
		if store.IsWrite(c.Name) {
			return Aborted
		}
	}
	return rejectionOf(resolved(call.Command))
}

// afterFailure chooses whether the present call has lost its connection or has reached a replica.
// It makes no choice if go-redis would repeat the call in both cases.
func (e *Exchange) afterFailure() (json.RawMessage, error) {
	if !datastore.HasServerErrors() {
		return nil, sim.ErrLost
	}
	rejection := rejectionOfCall(e.calls[len(e.values)])
	failsExchange := e.FailsWithFirst && e.values == nil
	if rejection == "" || failsExchange && e.attempt < e.Retries || !reachesReplica() {
		return nil, sim.ErrLost
	} else if rejection == Aborted {
		return nil, Aborted
	} else if failsExchange && e.Session != nil { // The real client drops a connection to a replica.
		e.Session.broken = rejection
	}
	return json.Marshal(store.Failure{Text: string(rejection)})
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
