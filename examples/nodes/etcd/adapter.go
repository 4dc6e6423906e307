// A node program around etcd's raft package, which is unchanged. This file is the application
// that the package expects: it stores, sends and applies what Ready hands out.

package main

import (
	"log"
	"math"
	"os"
	"strings"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"
)

func main() {
	Serve(Program{
		Name:     "etcd-raft",
		Sentence: "etcd's raft package elects at most one leader in each term",
		Settings: map[string]Setting{
			"pre_vote":    {Default: false, Sentence: "a server asks before it raises its term"},
			"store_vote":  {Default: true, Sentence: "the application stores the vote"},
			"store_first": {Default: true, Sentence: "the application stores before it sends"},
			"transfers":   {Default: false, Sentence: "a leader may hand over to the next member"},
			"writes":      {Default: false, Sentence: "a client may write at a leader"},
			"compacts":    {Default: false, Sentence: "a snapshot may replace the applied entries"},
			"joiners": {Default: 0, Min: 0, Max: 6,
				Sentence: "how many of the servers are no members until a leader adds them"},
		},
		Assumes: []string{
			"no client reads, and clients write only at a leader and with writes=true",
			"a log is compacted only with compacts=true, and then up to the last applied entry",
			"CheckQuorum is off",
			"only the sends of snapshots are reported, all pending ones at once and alike",
			"a transfer goes to the next member and never times out",
			"each Ready is stored in one write before the next event",
			"Advance covers a change of members only once it is applied",
		},
		Start: start,
	})
}

// An entry's value is "noop", "write", or the name of the server that it adds. All writes are
// alike, since index and term tell entries apart.
type entry struct {
	Term  uint64 `json:"term"`
	Value string `json:"value"`
}

// A snapshot has no data, since the application keeps nothing but the members.
type snapshot struct {
	Index  uint64   `json:"index"`
	Term   uint64   `json:"term"`
	Voters []uint64 `json:"voters"`
}

type disk struct {
	Term     uint64    `json:"term"`
	Vote     uint64    `json:"vote"`
	Commit   uint64    `json:"commit"`
	Log      []entry   `json:"log"`
	Snapshot *snapshot `json:"snapshot,omitempty"`
}

// message is pb.Message as a trace should show it.
type message struct {
	Type     string    `json:"type"`
	Term     uint64    `json:"term"`
	Index    uint64    `json:"index,omitempty"`
	LogTerm  uint64    `json:"log_term,omitempty"`
	Entries  []entry   `json:"entries,omitempty"`
	Commit   uint64    `json:"commit,omitempty"`
	Reject   bool      `json:"reject,omitempty"`
	Hint     uint64    `json:"hint,omitempty"`
	Context  string    `json:"context,omitempty"`
	Snapshot *snapshot `json:"snapshot,omitempty"`
}

// storage knows the first members without a snapshot, so that the log begins at index 1.
type storage struct {
	*raft.MemoryStorage
	founders []uint64
}

func (s storage) InitialState() (pb.HardState, pb.ConfState, error) {
	hard, members, err := s.MemoryStorage.InitialState()
	if s.logStart() == 0 {
		members.Voters = s.founders
	}
	return hard, members, err
}

// logStart returns the number of entries that the snapshot has replaced.
func (s storage) logStart() uint64 {
	first, _ := s.FirstIndex()
	return first - 1
}

type logger struct {
	raft.Logger
	host *Host
}

func (l logger) Infof(format string, values ...any) { l.host.Logf(format, values...) }

type application struct {
	host    *Host
	node    *raft.RawNode
	storage storage
	applied uint64    // the index of the last change of members that was applied
	waiting *pb.Entry // the next one, once it is committed
}

func start(host *Host) Adapter {
	a := &application{host: host, storage: storage{MemoryStorage: raft.NewMemoryStorage()}}
	for _, name := range host.Nodes[:len(host.Nodes)-host.Number("joiners")] {
		a.storage.founders = append(a.storage.founders, idOf(name))
	}
	var d disk
	host.Load(&d)
	must(a.storage.SetHardState(pb.HardState{Term: d.Term, Vote: d.Vote, Commit: d.Commit}))
	if d.Snapshot != nil {
		must(a.storage.ApplySnapshot(unpackSnapshot(d.Snapshot)))
	}
	must(a.storage.Append(unpack(d.Log, a.storage.logStart())))
	var err error
	a.node, err = raft.NewRawNode(&raft.Config{
		ID: idOf(host.Name), Storage: a.storage, PreVote: host.Flag("pre_vote"),
		ElectionTick:  1 << 30, // never: the input "timeout" is the election timer
		HeartbeatTick: 1, MaxSizePerMsg: math.MaxUint64, MaxInflightMsgs: 256,
		Logger: logger{&raft.DefaultLogger{Logger: log.New(os.Stderr, "", 0)}, host},
	})
	must(err)
	a.handleReady()
	return a
}

func (a *application) Input(name string) {
	switch name {
	case "timeout":
		must(a.node.Campaign())
	case "heartbeat":
		a.node.Tick()
	case "transfer":
		a.node.TransferLeader(idOf(a.host.Name)%uint64(len(a.members())) + 1)
	case "add": // an error says that the package has dropped the proposal, during a transfer
		_ = a.node.ProposeConfChange(addition(a.host.Nodes[len(a.members())]))
	case "write": // it may be dropped in the same way
		_ = a.node.Propose([]byte("write"))
	case "apply":
		a.node.ApplyConfChange(changeIn(*a.waiting))
		a.applied = a.waiting.Index
	case "compact":
		status := a.node.Status()
		members := pb.ConfState{Voters: status.Config.Voters[0].Slice()}
		_, err := a.storage.CreateSnapshot(status.Applied, &members, nil)
		must(err)
		must(a.storage.Compact(status.Applied))
	case "snapshot_sent":
		a.reportSnapshots(raft.SnapshotFinish)
	case "snapshot_failed":
		a.reportSnapshots(raft.SnapshotFailure)
	}
	a.handleReady()
}

// A sender cannot know what has arrived, so either report may come whatever the network does.
func (a *application) reportSnapshots(outcome raft.SnapshotStatus) {
	for _, id := range a.awaitingSnapshot() {
		a.node.ReportSnapshot(id, outcome)
	}
}

func (a *application) awaitingSnapshot() (ids []uint64) {
	a.node.WithProgress(func(id uint64, _ raft.ProgressType, progress tracker.Progress) {
		if progress.State == tracker.StateSnapshot {
			ids = append(ids, id)
		}
	})
	return ids
}

func (a *application) Deliver(src string, body Body) {
	var m message
	body.Decode(&m)
	received := pb.Message{
		Type: pb.MessageType(pb.MessageType_value[m.Type]), From: idOf(src), To: idOf(a.host.Name),
		Term: m.Term, Index: m.Index, LogTerm: m.LogTerm, Entries: unpack(m.Entries, m.Index),
		Commit: m.Commit, Reject: m.Reject, RejectHint: m.Hint, Context: []byte(m.Context),
		Snapshot: unpackSnapshot(m.Snapshot),
	}
	if err := a.node.Step(received); err != raft.ErrStepPeerNotFound {
		must(err)
	}
	a.handleReady()
}

func (a *application) handleReady() {
	ready := a.node.Ready()
	first, second := a.store, a.send
	if !a.host.Flag("store_first") {
		first, second = second, first
	}
	first(ready)
	if len(ready.Messages) > 0 && (ready.MustSync || !raft.IsEmptySnap(ready.Snapshot)) {
		a.host.CrashPoint()
	}
	second(ready)

	// Applying takes time, as it does in etcd: a change of members waits for the input "apply".
	a.waiting = nil
	for i, e := range ready.CommittedEntries {
		if e.Type == pb.EntryConfChange && e.Index > a.applied {
			a.waiting, ready.CommittedEntries = &e, ready.CommittedEntries[:i]
			break
		}
	}
	a.node.Advance(ready)
}

func (a *application) store(ready raft.Ready) {
	if !raft.IsEmptySnap(ready.Snapshot) {
		must(a.storage.ApplySnapshot(ready.Snapshot))
	}
	must(a.storage.Append(ready.Entries))
	// Only Ready says what to store. The node's status would hide a Ready that lacks something.
	if hard := ready.HardState; !raft.IsEmptyHardState(hard) {
		if !a.host.Flag("store_vote") {
			hard.Vote = raft.None
		}
		must(a.storage.SetHardState(hard))
	}
	hard, _, err := a.storage.InitialState()
	must(err)
	latest, err := a.storage.Snapshot()
	must(err)
	a.host.Store(disk{hard.Term, hard.Vote, hard.Commit, a.log(), packSnapshot(latest)})
}

func (a *application) send(ready raft.Ready) {
	for _, m := range ready.Messages {
		a.host.Send(nameOf(m.To), message{m.Type.String(), m.Term, m.Index, m.LogTerm,
			pack(m.Entries), m.Commit, m.Reject, m.RejectHint, string(m.Context),
			packSnapshot(m.Snapshot)})
	}
}

func (a *application) Report() Report {
	status := a.node.BasicStatus()
	role := strings.ToLower(strings.TrimPrefix(status.RaftState.String(), "State"))
	view := Object{"role": role, "term": status.Term, "log": a.log(), "commit": status.Commit,
		"voted_for": NameOrNull(nameOf(status.Vote))}
	if a.host.Number("joiners") > 0 {
		view["members"] = a.members()
	}
	leads, compacts := role == "leader", a.host.Flag("compacts")
	if compacts {
		view["log_start"] = a.storage.logStart()
	}
	isSending := len(a.awaitingSnapshot()) > 0
	inputs := Offered(map[string]bool{
		"timeout": !leads, "heartbeat": leads, "transfer": leads && a.host.Flag("transfers"),
		"add": leads && len(a.members()) < len(a.host.Nodes), "apply": a.waiting != nil,
		"write":         leads && a.host.Flag("writes"),
		"compact":       compacts && status.Applied > a.storage.logStart(),
		"snapshot_sent": isSending, "snapshot_failed": isSending,
	})
	// No window of 256 messages fills within the bounds. The role decides step and tick.
	leaveOut := []string{"logger", "electionElapsed", "heartbeatElapsed",
		"randomizedElectionTimeout", "Inflights", "step", "tick"}
	if !compacts { // without CheckQuorum, RecentActive decides only whether a snapshot is sent
		leaveOut = append(leaveOut, "RecentActive")
	}
	return Report{State: Dump(a, leaveOut...), View: view, Inputs: inputs}
}

// Servers join in order, so the members are always the first ones.
func (a *application) members() []string {
	return a.host.Nodes[:len(a.node.Status().Config.Voters.IDs())]
}

func (a *application) log() []entry {
	last, _ := a.storage.LastIndex()
	if last == a.storage.logStart() {
		return []entry{}
	}
	entries, err := a.storage.Entries(a.storage.logStart()+1, last+1, math.MaxUint64)
	must(err)
	return pack(entries)
}

func pack(entries []pb.Entry) (packed []entry) {
	for _, e := range entries {
		value := "noop"
		if e.Type == pb.EntryConfChange {
			value = nameOf(changeIn(e).NodeID)
		} else if len(e.Data) > 0 {
			value = string(e.Data)
		}
		packed = append(packed, entry{e.Term, value})
	}
	return packed
}

func unpack(packed []entry, after uint64) (entries []pb.Entry) {
	for i, p := range packed {
		e := pb.Entry{Term: p.Term, Index: after + 1 + uint64(i)}
		if p.Value == "write" {
			e.Data = []byte(p.Value)
		} else if p.Value != "noop" {
			change := addition(p.Value)
			data, err := change.Marshal()
			must(err)
			e.Type, e.Data = pb.EntryConfChange, data
		}
		entries = append(entries, e)
	}
	return entries
}

func packSnapshot(s pb.Snapshot) *snapshot {
	if raft.IsEmptySnap(s) {
		return nil
	}
	return &snapshot{s.Metadata.Index, s.Metadata.Term, s.Metadata.ConfState.Voters}
}

func unpackSnapshot(packed *snapshot) (s pb.Snapshot) {
	if packed != nil {
		s.Metadata = pb.SnapshotMetadata{Index: packed.Index, Term: packed.Term,
			ConfState: pb.ConfState{Voters: packed.Voters}}
	}
	return s
}

func addition(name string) pb.ConfChange {
	return pb.ConfChange{Type: pb.ConfChangeAddNode, NodeID: idOf(name)}
}

func changeIn(e pb.Entry) (change pb.ConfChange) {
	must(change.Unmarshal(e.Data))
	return change
}

func idOf(name string) uint64 { return uint64(name[1] - '0') }
func nameOf(id uint64) string { return []string{"", "n1", "n2", "n3", "n4", "n5", "n6", "n7"}[id] }

func must(err error) {
	if err != nil {
		panic(err)
	}
}
