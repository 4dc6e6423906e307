package sim

import (
	"scrutineer/nodeview"
	"scrutineer/sched"
)

// RaftView returns the view of a node that runs hashicorp/raft: "role", "term", "voted_for", "log",
// "log_start", "commit" and "members". You may add members to the result.
//
// In an adapter that mentions RaftView, the library's TCP transport, raft-boltdb and file snapshots
// work on the simulated network and disk. docs/adapters.md has the details.
func RaftView() Object {
	if nodeview.OfRaft == nil {
		sched.Refuse("mention sim.RaftView in the package that calls sim.Main")
	}
	return nodeview.OfRaft()
}
