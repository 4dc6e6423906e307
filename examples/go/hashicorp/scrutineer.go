//go:build scrutineer

//scrutineer:rewrite github.com/hashicorp/raft
package hashicorp

import (
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"scrutineer/sim"
)

type transport struct{ *raft.InmemTransport } // it knows no peer, so it has no pipeline
type store struct{ *raft.InmemStore }
type Raft chan raft.RPC

func call(to raft.ServerID, method string, args, reply any) error {
	for sim.Call(sim.Number(string(to)), method, args, reply) != nil {
	}
	return nil
}
func (transport) RequestVote(to raft.ServerID, _ raft.ServerAddress, a *raft.RequestVoteRequest, r *raft.RequestVoteResponse) error {
	return call(to, "Raft.Vote", a, r)
}
func (transport) AppendEntries(to raft.ServerID, _ raft.ServerAddress, a *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse) error {
	return call(to, "Raft.Append", a, r)
}
func (s Raft) Vote(a *raft.RequestVoteRequest, r *raft.RequestVoteResponse)       { serve(s, a, r) }
func (s Raft) Append(a *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse) { serve(s, a, r) }
func serve[Reply any](s Raft, args any, reply *Reply) {
	answer := make(chan raft.RPCResponse, 1)
	s <- raft.RPC{Command: args, RespChan: answer}
	*reply = *(<-answer).Response.(*Reply)
}
func (t transport) Consumer() <-chan raft.RPC { return inbox }

var inbox = make(Raft)

// A vote is two writes: its term, and then its candidate by Set.
func (s store) Set(key, value []byte) error { sim.CrashPoint(); return s.InmemStore.Set(key, value) }

func scrutineer() {
	sim.Assume("the transport repeats a failed call; no client writes, and no snapshot is taken")
	sim.Main("hashicorp-raft", func(h sim.Host) sim.Node {
		c, disk, all := raft.DefaultConfig(), store{raft.NewInmemStore()}, raft.Configuration{}
		c.LocalID, c.Logger = raft.ServerID(sim.Address(h.Me)), hclog.NewNullLogger()
		c.CommitTimeout, c.SnapshotInterval = 1000*time.Hour, 1000*time.Hour
		for _, a := range h.Addresses() {
			all.Servers = append(all.Servers, raft.Server{ID: raft.ServerID(a), Address: raft.ServerAddress(a)})
		}
		_, t := raft.NewInmemTransport(raft.ServerAddress(c.LocalID))
		if !h.Load(disk.InmemStore) {
			_ = raft.BootstrapCluster(c, disk, disk, raft.NewDiscardSnapshotStore(), t, all)
		}
		r, _ := raft.NewRaft(c, nil, disk, disk, raft.NewDiscardSnapshotStore(), transport{t})
		sim.Register(inbox)
		return sim.Node{Disk: func() any { return disk.InmemStore }, View: func() sim.Object {
			term, _ := disk.GetUint64([]byte("CurrentTerm"))
			return sim.Object{"role": r.State(), "term": term}
		}}
	}, "start", "dispatch", "lastContact", "routinesGroup")
}
