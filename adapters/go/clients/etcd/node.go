// The patches of the client call the functions in this file.

package etcd

import (
	"context"
	"path"
	"runtime"
	"strings"
	"time"

	"scrutineer/datastore"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/random"
	"scrutineer/sched"
	"scrutineer/sim"
)

// Ask is like datastore.Ask, but also keeps track of the node's grant.
func Ask(ctx context.Context, call Call) (reply Reply, err error) {
	datastore.Require("Etcd")
	heard := datastore.Kept[int64]("grant")
	if call.writes() {
		call.Grant = *heard
	}
	if err = datastore.Ask(ctx, call.Type, call, &reply); reply.Grant > *heard {
		*heard = reply.Grant
	}
	if err == sim.ErrLost && datastore.HasServerErrors() {
		return anyFailure(ctx, call.faultsOfElection())
	}
	return reply, err
}

const leaderChanged, timedOut = "leader changed", "request timed out"

// faultsOfElection returns the errors that etcd may give while it elects a leader of its own. Only
// a read fails with "leader changed". A write may be in the log by then, so it times out instead.
func (c Call) faultsOfElection() []string {
	switch {
	case c.writes() || c.Type == "Grant" || c.Type == "Revoke":
		return []string{timedOut, timedOut + ", possibly due to previous leader failure"}
	case c.Type == "Get" || c.Type == "Txn":
		return []string{leaderChanged}
	}
	return nil
}

var failures = &program.Site{Where: "a failed call of etcd", Names: []string{"faults", "context"}}

func anyFailure(ctx context.Context, faults []string) (Reply, error) {
	cases := []string{"no reply"}
	for _, one := range faults {
		cases = append(cases, "the error `etcdserver: "+one+"`")
	}
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(failures, &faults, &ctx)
	if place := random.AnyCase(cases...); place > 0 {
		const unavailable = 14
		return Reply{Type: "Error", Error: faults[place-1], Code: unavailable}, nil
	}
	return Reply{}, sim.ErrLost
}

// IsSessionCalling reports whether NewSession has called the caller. A session never reads the
// responses to its keep-alives.
func IsSessionCalling() bool {
	var counter [1]uintptr
	runtime.Callers(3, counter[:])
	frame, _ := runtime.CallersFrames(counter[:]).Next()
	return strings.HasSuffix(frame.Function, "v3/concurrency.NewSession")
}

// WatchInterval returns the longest time between two polls of a watch, or 0 if there is no limit.
func WatchInterval() time.Duration { return time.Duration(watchInterval) * datastore.Tick() }

// Refuse refuses the search for a method that it lacks, such as /etcdserverpb.Cluster/MemberList.
func Refuse(method string) {
	sched.RefuseIf(node.SearchError("etcd's " + path.Base(method) + " is not supported in a " +
		"search, which has keys, transactions, leases and watches; let the adapter replace your " +
		"function that calls it (sim.Replace)"))
}
