// A node program around hashicorp/raft, which is unchanged. The library counts votes inside
// goroutines, where no dump can see them, so there is no "state": a node's history is its state.
// Each life of a node runs in a synctest bubble, whose clock moves only while all goroutines wait.
//
//go:debug default=go1.25
package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

const timeout = 100 * time.Hour // the library waits between one and two of these, at random

func main() {
	runtime.GOMAXPROCS(1)
	// Each delivery makes a new history, so messages must not repeat. The bootstrap uses term 1.
	usual := Object{"network": "at-most-once", "max_term": 3,
		"max_inputs.timeout": 2, "max_inputs.heartbeat": 0}
	assumes := []string{
		"no client writes, no member changes, and no snapshot is taken",
		"no write fails, and no call fails or times out",
		"a step's writes come before its messages",
		"the transport has no pipeline, and the commit timer never fires",
		"a new leader makes its first calls before its first entry is stored",
	}
	testing.Main(nil, []testing.InternalTest{{F: func(t *testing.T) { // only a test has bubbles
		Serve(Program{Name: "hashicorp-raft", Usual: usual, Assumes: assumes,
			Start: func(host *Host) Adapter { return start(t, host) }})
		os.Exit(0)
	}}}, nil, nil)
}

// message is a call or its reply. A reply names the term of its call, and so finds the caller.
type message struct {
	Type    string   `json:"type"`
	Term    uint64   `json:"term"`
	Index   uint64   `json:"index,omitempty"`
	LogTerm uint64   `json:"log_term,omitempty"`
	Entries []uint64 `json:"entries,omitempty"` // their terms: all are no-ops
	Commit  uint64   `json:"commit,omitempty"`
	Asked   uint64   `json:"asked,omitempty"`
	OK      bool     `json:"ok,omitempty"`
	Retry   bool     `json:"retry,omitempty"`
}

type disk struct {
	Term, VoteTerm uint64
	Vote           string
	Log            []uint64 // the terms of the entries after the first, which has the members
}

// node is the adapter, and also the library's transport and store.
type node struct {
	*raft.InmemTransport
	*raft.InmemStore
	host  *Host
	raft  *raft.Raft
	peers map[string]*raft.InmemTransport // calls arrive here, and wait
	calls map[string]raft.RPC             // by peer, type of reply and term
	work  chan func()                     // leads into the bubble
	done  chan bool
	log   struct{ io.Writer }
	wrote bool // in this step
}

func start(t *testing.T, host *Host) Adapter {
	n := &node{InmemStore: raft.NewInmemStore(), host: host, calls: map[string]raft.RPC{},
		peers: map[string]*raft.InmemTransport{}, work: make(chan func()), done: make(chan bool)}
	go func() {
		defer close(n.done)
		synctest.Test(t, func(*testing.T) {
			for event := range n.work {
				n.wrote = false
				event()
				time.Sleep(time.Minute) // longer than any wait before a retry
				n.sendCalls()
				n.host.Store(n.disk())
				n.done <- true
			}
		})
	}()
	n.step(n.boot)
	return n
}

func (n *node) step(event func()) { n.work <- event; <-n.done }

func (n *node) boot() {
	c, store, snapshots := raft.DefaultConfig(), n.InmemStore, raft.NewDiscardSnapshotStore()
	never, all := 1000*timeout, raft.Configuration{}
	c.LocalID, c.LogLevel, c.LogOutput = raft.ServerID(n.host.Name), "info", &n.log
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = timeout, timeout, timeout
	c.CommitTimeout, c.SnapshotInterval, n.log.Writer = never, never, os.Stderr
	_, n.InmemTransport = raft.NewInmemTransportWithTimeout(raft.ServerAddress(c.LocalID), never)
	for _, name := range n.host.Nodes {
		address, peer := raft.NewInmemTransport(raft.ServerAddress(name))
		all.Servers = append(all.Servers, raft.Server{ID: raft.ServerID(name), Address: address})
		n.peers[name] = peer
		n.Connect(address, peer)
		peer.Connect(n.LocalAddr(), n.InmemTransport)
	}
	d := disk{Term: 1}
	n.host.Load(&d)
	err := cmp.Or(raft.BootstrapCluster(c, store, store, snapshots, n, all),
		store.StoreLogs(noops(d.Log, 1)), store.SetUint64([]byte("CurrentTerm"), d.Term),
		store.SetUint64([]byte("LastVoteTerm"), d.VoteTerm),
		store.Set([]byte("LastVoteCand"), append([]byte(nil), d.Vote...)))
	var failure error
	if n.raft, failure = raft.NewRaft(c, nil, n, n, snapshots, n); cmp.Or(err, failure) != nil {
		panic(cmp.Or(err, failure))
	}
}

func (n *node) Stop() {
	n.step(func() {
		n.log.Writer = io.Discard
		n.raft.Shutdown()
		n.DisconnectAll()
		for _, call := range n.calls {
			call.Respond(nil, raft.ErrRaftShutdown)
		}
	})
	close(n.work)
	<-n.done
}

// A timeout lasts until the node stands for election. A leader's heartbeats are due much sooner.
func (n *node) Input(name string) {
	n.step(func() {
		term := n.disk().Term
		for time.Sleep(timeout / 5); name == "timeout" && n.disk().Term == term; {
			time.Sleep(timeout / 5)
		}
	})
}

func (n *node) Deliver(src string, body Body) {
	var m message
	body.Decode(&m)
	n.step(func() {
		key := fmt.Sprint(src, m.Type, m.Asked)
		call, isReply := n.calls[key]
		delete(n.calls, key)
		if m.Asked == 0 {
			n.host.Send(src, n.serve(src, m))
		} else if isReply && m.Type == "RequestVoteReply" {
			call.Respond(&raft.RequestVoteResponse{Term: m.Term, Granted: m.OK}, nil)
		} else if isReply {
			call.Respond(&raft.AppendEntriesResponse{Term: m.Term, Success: m.OK,
				LastLog: m.Index, NoRetryBackoff: m.Retry}, nil)
		}
	})
}

func (n *node) serve(src string, m message) message {
	h, target := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}, n.LocalAddr()
	if m.Type == "RequestVote" {
		var r raft.RequestVoteResponse
		n.peers[src].RequestVote("", target, &raft.RequestVoteRequest{RPCHeader: h, Term: m.Term,
			Candidate: []byte(src), LastLogIndex: m.Index, LastLogTerm: m.LogTerm}, &r)
		return message{Type: m.Type + "Reply", Asked: m.Term, Term: r.Term, OK: r.Granted}
	}
	var r raft.AppendEntriesResponse
	n.peers[src].AppendEntries("", target, &raft.AppendEntriesRequest{RPCHeader: h,
		Term: m.Term, Leader: []byte(src), PrevLogEntry: m.Index, PrevLogTerm: m.LogTerm,
		Entries: noops(m.Entries, m.Index), LeaderCommitIndex: m.Commit}, &r)
	return message{Type: m.Type + "Reply", Asked: m.Term, Term: r.Term, OK: r.Success,
		Index: r.LastLog, Retry: r.NoRetryBackoff}
}

func (n *node) sendCalls() {
	for _, peer := range n.host.Peers() {
		var sent []message
		for arrived := n.peers[peer].Consumer(); len(arrived) > 0; {
			call := <-arrived
			m := messageOf(call.Command)
			n.calls[fmt.Sprint(peer, m.Type+"Reply", m.Term)], sent = call, append(sent, m)
		}
		slices.SortFunc(sent, func(a, b message) int { return cmp.Compare(a.Type, b.Type) })
		for _, m := range sent {
			n.host.Send(peer, m)
		}
	}
}

func messageOf(command any) message {
	if r, ok := command.(*raft.RequestVoteRequest); ok {
		return message{Type: "RequestVote", Term: r.Term,
			Index: r.LastLogIndex, LogTerm: r.LastLogTerm}
	}
	r := command.(*raft.AppendEntriesRequest)
	if r.PrevLogEntry == 0 && len(r.Entries) == 0 {
		return message{Type: "Heartbeat", Term: r.Term}
	}
	m := message{Type: "AppendEntries", Term: r.Term, Index: r.PrevLogEntry,
		LogTerm: r.PrevLogTerm, Commit: r.LeaderCommitIndex}
	for _, entry := range r.Entries {
		m.Entries = append(m.Entries, entry.Term)
	}
	return m
}

func noops(terms []uint64, after uint64) (entries []*raft.Log) {
	for _, term := range terms {
		after++
		entries = append(entries, &raft.Log{Index: after, Term: term, Type: raft.LogNoop})
	}
	return entries
}

func (n *node) disk() (d disk) {
	d.Term, _ = n.GetUint64([]byte("CurrentTerm"))
	d.VoteTerm, _ = n.GetUint64([]byte("LastVoteTerm"))
	vote, _ := n.Get([]byte("LastVoteCand"))
	d.Vote = string(vote)
	for entry := (raft.Log{}); n.GetLog(uint64(len(d.Log))+2, &entry) == nil; {
		d.Log = append(d.Log, entry.Term)
	}
	return d
}

// Each call of a store is a write of its own, so a crash may come between two of them.
func (n *node) write() *raft.InmemStore {
	if n.wrote {
		n.host.Store(n.disk())
		n.host.CrashPoint()
	}
	n.wrote = true
	return n.InmemStore
}

func (n *node) Set(key, value []byte) error              { return n.write().Set(key, value) }
func (n *node) SetUint64(key []byte, value uint64) error { return n.write().SetUint64(key, value) }
func (n *node) DeleteRange(from, to uint64) error        { return n.write().DeleteRange(from, to) }

// A new leader's first entry races with its first calls. A slow disk lets the calls always win.
func (n *node) StoreLogs(entries []*raft.Log) error {
	time.Sleep(time.Millisecond)
	return n.write().StoreLogs(entries)
}

func (*node) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (n *node) Report() Report {
	d, role, timer := n.disk(), strings.ToLower(n.raft.State().String()), "timeout"
	commit, _ := strconv.Atoi(n.raft.Stats()["commit_index"])
	log := []Object{{"term": 1, "value": "members"}}
	for _, term := range d.Log {
		log = append(log, Object{"term": term, "value": "noop"})
	}
	view := Object{"role": role, "term": d.Term, "voted_for": nil, "log": log, "commit": commit}
	if d.VoteTerm == d.Term {
		view["voted_for"] = NameOrNull(d.Vote)
	}
	if role == "leader" {
		timer = "heartbeat"
	}
	return Report{View: view, Inputs: []string{timer}}
}
