// What the patches need of the runtime.

package etcd

import (
	"context"
	"path"
	"runtime"
	"strings"
	"time"

	"scrutineer/sched"
	"scrutineer/sim"
)

// Ask is sim.Ask, and keeps track of the node's grant.
func Ask(ctx context.Context, call Call) (reply Reply, err error) {
	sim.Require("Etcd")
	heard := sim.Kept[int64]("grant")
	if call.writes() != nil {
		call.Grant = *heard
	}
	if err = sim.Ask(ctx, call.Type, call, &reply); reply.Grant > *heard {
		*heard = reply.Grant
	}
	if err == sim.ErrLost && sim.HasStoreErrors() {
		return anyFailure(ctx, call.faultsOfElection())
	}
	return reply, err
}

// faultsOfElection returns what etcd may answer while it elects a leader of its own. It tells only
// a read that the leader has changed. A write may be in the log by then, so it runs into a timeout.
func (c Call) faultsOfElection() []Fault {
	switch {
	case c.writes() != nil || c.Type == "Grant" || c.Type == "Revoke":
		return []Fault{TimedOut, LeaderFailed}
	case c.Type == "Get" || c.Type == "Txn":
		return []Fault{LeaderChanged}
	}
	return nil
}

var failures = &sched.Site{Where: "a failed call of etcd", Names: []string{"faults", "context"}}

func anyFailure(ctx context.Context, faults []Fault) (Reply, error) {
	cases := []string{"no reply"}
	for _, one := range faults {
		cases = append(cases, "the error `etcdserver: "+string(one)+"`")
	}
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(failures, &faults, &ctx)
	if place := sched.AnyCase(cases...); place > 0 {
		return faults[place-1].reply(), nil
	}
	return Reply{}, sim.ErrLost
}

// IsSessionCalling says whether NewSession has called the caller. A session drops the responses to
// its keep-alives unread.
func IsSessionCalling() bool {
	var counter [1]uintptr
	runtime.Callers(3, counter[:])
	frame, _ := runtime.CallersFrames(counter[:]).Next()
	return strings.HasSuffix(frame.Function, "etcd/client/v3/concurrency.NewSession")
}

// WatchInterval returns the longest time between two polls of a watch; 0 for any.
func WatchInterval() time.Duration { return time.Duration(watchInterval()) * sched.Tick }

// Refuse takes the name of a method, such as /etcdserverpb.Cluster/MemberList.
func Refuse(method string) {
	sched.Refuse("etcd's " + path.Base(method) + " is not supported: sim.UseEtcd plays keys, " +
		"transactions, leases and watches; let the adapter replace your function that calls it " +
		"(sim.Replace)")
}
