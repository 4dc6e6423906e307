// This file describes hashicorp/raft and raft-boltdb. Both are rewritten with the user's code. The
// patches replace the TCP transport's connections, and bolt's file.

package patch

const (
	// RaftPath is the import path of hashicorp/raft.
	RaftPath = "github.com/hashicorp/raft"

	raftBolt1, raftBolt2 = RaftPath + "-boltdb", RaftPath + "-boltdb/v2"
)

// Raft is the client that sim.RaftView selects. It is not in Clients, because it has no store.
var Raft = &Client{
	Name:      "Raft",
	Tested:    []testedRange{{RaftPath, "1.3", "1.8"}},
	Rewritten: []string{RaftPath, raftBolt1, raftBolt2},
	Patches: map[string][]Patch{RaftPath: raftPatches,
		raftBolt1: boltPatches, raftBolt2: boltPatches},
	Refused: map[string]string{
		RaftPath + ".AppendedAt":       "entries have no time here; put your own into the command",
		raftBolt1 + ".BoltStore.Stats": noBolt, raftBolt1 + ".BoltStore.RunMetrics": noBolt,
		raftBolt2 + ".BoltStore.Stats": noBolt, raftBolt2 + ".BoltStore.RunMetrics": noBolt,
		raftBolt2 + ".MigrateToV2": noBolt},
}

const noBolt = "bolt itself does not run; replace the function that calls this with sim.Replace"

var raftPatches = []Patch{
	{File: "raft/patches/core/sim_transport.go",
		Replaces: `newTCPTransport (*TCPStreamLayer).Dial (*NetworkTransport).listen
			(*NetworkTransport).AppendEntriesPipeline (*NetworkTransport).genericRPC
			(*NetworkTransport).InstallSnapshot`},
	{File: "raft/patches/core/sim_view.go", Replaces: "(*Raft).persistVote",
		Edits: []Edit{{"NewRaft", `r\.goFunc\(r\.run\)`, "r.enterView(); $0"}}},
	{File: "raft/patches/core/sim_operations.go"},
	{File: "raft/patches/core/sim_repeats.go", Replaces: "(*FileSnapshotStore).testPermissions",
		ReplacesIfPresent: "emitLogStoreMetrics", RequiredFrom: "1.3",
		Edits: []Edit{
			{replicating, `([\w.]*failures)\+\+`, "$1 = oneMoreFailure($1)"},
			// Only metrics read this time, which would stay in the state during a call.
			{replicating, `(start :?=) time\.Now\(\)`, "$1 time.Time{}"},
			{"(*Raft).runSnapshots", `randomTimeout\((.*)\.SnapshotInterval\)`,
				"snapshotTimer($1.SnapshotInterval, $1.SnapshotThreshold)"},
			{"(*FileSnapshotStore).Create", `snapshotName\(`, "f.nextName("}}},
	{File: "raft/patches/core/sim_trail.go", Replaces: "(*Raft).setState",
		Edits: []Edit{naming("run", "raft's main loop"), naming("runFSM", "raft's loop of the FSM"),
			naming("runSnapshots", "raft's loop of snapshots"),
			naming("replicate", "raft's replication"), naming("heartbeat", "raft's heartbeat"),
			{"BootstrapCluster (*Raft).BootstrapCluster", `Configuration,?\s*\) \w+ \{`,
				"$0 noteBootstrap();"}}},
	{AppliesIf: declares("Log.AppendedAt"), RequiredFrom: "1.3",
		Edits: []Edit{{"(*Raft).dispatchLogs", `(\.AppendedAt =) now`, "$1 time.Time{}"}}},
}

// naming gives a name to the goroutine that runs this method of Raft.
func naming(method, name string) Edit {
	return Edit{"(*Raft)." + method, `^.*\{`, `$0 nameGoroutine("` + name + `");`}
}

const replicating = "(*Raft).replicateTo (*Raft).sendLatestSnapshot (*Raft).heartbeat"

var boltPatches = []Patch{{File: "raft/patches/bolt/sim_store.go",
	Replaces: `New (*BoltStore).Close (*BoltStore).Sync (*BoltStore).FirstIndex
		(*BoltStore).LastIndex (*BoltStore).GetLog (*BoltStore).StoreLogs (*BoltStore).DeleteRange
		(*BoltStore).Set (*BoltStore).Get`,
	Edits: []Edit{{"BoltStore.path", `string`, "$0; file *simulatedFile"}}}}
