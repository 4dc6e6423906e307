//go:build scrutineer

//scrutineer:rewrite github.com/hashicorp/raft
package hashicorp

import (
	"github.com/hashicorp/go-hclog"
	. "github.com/hashicorp/raft"
	"scrutineer/sim"
)

type transport struct{ *InmemTransport } // it knows no peer, so it has no pipeline
type store struct{ *InmemStore }
type voteArgs = RequestVoteRequest
type appendArgs = AppendEntriesRequest

func (transport) RequestVote(to ServerID, _ ServerAddress, a *voteArgs,
	r *RequestVoteResponse) error {
	return call(to, "transport.Vote", a, r)
}
func (transport) AppendEntries(to ServerID, _ ServerAddress, a *appendArgs,
	r *AppendEntriesResponse) error {
	return call(to, "transport.Append", a, r)
}
func call(to ServerID, method string, args, reply any) error {
	for sim.Call(sim.Number(string(to)), method, args, reply) != nil {
	}
	return nil
}

var inbox = make(chan RPC)

func (transport) Consumer() <-chan RPC                           { return inbox }
func (transport) Vote(a *voteArgs, r *RequestVoteResponse)       { serve(a, r) }
func (transport) Append(a *appendArgs, r *AppendEntriesResponse) { serve(a, r) }
func serve[Reply any](args any, reply *Reply) {
	answer := make(chan RPCResponse, 1)
	inbox <- RPC{Command: args, RespChan: answer}
	*reply = *(<-answer).Response.(*Reply)
}

// A vote is two writes: its term, and then its candidate by Set.
func (s store) Set(key, value []byte) error {
	sim.CrashPoint()
	return s.InmemStore.Set(key, value)
}

func scrutineer() {
	sim.Assume("the transport repeats a failed call; no client writes, and no snapshot is taken")
	sim.Main("hashicorp-raft", func(h sim.Host) sim.Node {
		c, disk, all := DefaultConfig(), store{NewInmemStore()}, Configuration{}
		c.LocalID, c.Logger = ServerID(sim.Address(h.Me)), hclog.NewNullLogger()
		c.SnapshotInterval = 1 << 50 // never
		for _, a := range h.Addresses() {
			all.Servers = append(all.Servers, Server{ID: ServerID(a), Address: ServerAddress(a)})
		}
		_, inmem := NewInmemTransport(ServerAddress(c.LocalID))
		h.Load(disk.InmemStore)
		_ = BootstrapCluster(c, disk, disk, NewDiscardSnapshotStore(), inmem, all) // only once
		r, _ := NewRaft(c, nil, disk, disk, NewDiscardSnapshotStore(), transport{inmem})
		sim.Register(transport{inmem})
		return sim.Node{Disk: func() any { return disk.InmemStore }, View: func() sim.Object {
			term, _ := disk.GetUint64([]byte("CurrentTerm"))
			log := []struct{ Term uint64 }{}
			for entry := (Log{}); disk.GetLog(entry.Index+1, &entry) == nil; {
				log = append(log, struct{ Term uint64 }{entry.Term})
			}
			return sim.Object{"role": r.State(), "term": term, "log": log, "commit": r.AppliedIndex()}
		}}
	}, "start", "dispatch", "lastContact", "routinesGroup") // metrics, and the count for a shutdown
}
