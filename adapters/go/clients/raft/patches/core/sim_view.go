//go:build scrutineer

// This file reads the node for sim.RaftView.

package raft

import (
	"fmt"
	"math/rand"

	"scrutineer/clients/raft/view"
	"scrutineer/node"
	"scrutineer/sched"
)

var (
	viewedNode *Raft
	isVoting   bool // A vote is two writes. Between them, the store has the previous candidate.
)

func init() { view.Connect(readViewedNode, decodeServers) }

// enterView is called just before NewRaft starts the node's goroutines.
func (r *Raft) enterView() {
	if viewedNode != nil && viewedNode.State() != Shutdown {
		sched.Refuse("the node calls raft.NewRaft twice, but sim.RaftView shows one group; let the " +
			"adapter start only one")
	}
	logs := r.logs
	if cache, is := logs.(*LogCache); is {
		logs = cache.store
	}
	view.NoteStores(fmt.Sprintf("%T", logs), fmt.Sprintf("%T", r.stable))
	viewedNode = r
	// No run has thousands of entries, so some nodes take a snapshot after very few.
	if c := r.config(); node.Current.IsSimulated && c.SnapshotThreshold >= 1000 && rand.Intn(3) == 0 {
		c.SnapshotThreshold, c.SnapshotInterval = 2, c.ElectionTimeout
		r.conf.Store(c)
	}
}

func (r *Raft) persistVote(term uint64, candidate []byte) error {
	isVoting = true
	err := r.real_persistVote(term, candidate)
	isVoting = false
	return err
}

func readViewedNode() *view.Node {
	r := viewedNode
	if r == nil {
		return nil
	}
	n := &view.Node{Role: r.State().String(), Term: r.getCurrentTerm(), Commit: r.getCommitIndex(),
		Snapshot: r.lastSnapshotIndex, Servers: serversOf(r.configurations.latest)}
	for i := range n.Servers {
		if s := &n.Servers[i]; !view.IsNode(s.Address) { // A ServerAddressProvider may know better.
			s.Address = string(r.trans.DecodePeer(r.trans.EncodePeer(ServerID(s.ID),
				ServerAddress(s.Address))))
		}
	}
	// A key that is not found means no vote.
	if term, _ := r.stable.GetUint64(keyLastVoteTerm); term == n.Term && !isVoting {
		if candidate, _ := r.stable.Get(keyLastVoteCand); len(candidate) > 0 {
			n.Vote = string(r.trans.DecodePeer(candidate))
		}
	}
	// A service's own store may panic at a missing entry. That is a finding, but not in the view.
	last, _ := r.logs.LastIndex()
	for index := n.Snapshot + 1; index <= last; index++ {
		var entry Log
		if r.logs.GetLog(index, &entry) != nil {
			break
		}
		n.Log = append(n.Log, view.Entry{Term: entry.Term, Type: uint8(entry.Type), Data: entry.Data})
	}
	return n
}

func serversOf(c Configuration) (all []view.Server) {
	for _, s := range c.Servers {
		all = append(all, view.Server{ID: string(s.ID), Address: string(s.Address),
			IsVoter: s.Suffrage == Voter})
	}
	return all
}

func decodeServers(data []byte) []view.Server {
	var c Configuration
	_ = decodeMsgPack(data, &c) // The library itself panics at an entry that it cannot decode.
	return serversOf(c)
}
