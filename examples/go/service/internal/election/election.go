// Package election elects a leader as Raft does, over any transport.
package election

import (
	"context"
	"log"
	"math/rand"
	"sync"
	"time"

	"example.com/service/internal/store"
)

// Request asks for a vote, or is a leader's heartbeat.
type Request struct {
	Term int    `json:"term"`
	From string `json:"from"`
}

// Reply answers either.
type Reply struct {
	Term    int  `json:"term"`
	Granted bool `json:"granted"`
}

// Peer is another node, or the transport to it.
type Peer interface {
	Vote(context.Context, Request) (Reply, error)
	Heartbeat(context.Context, Request) (Reply, error)
}

// Node is one member of the cluster.
type Node struct {
	address string
	peers   []Peer
	file    store.File

	mu       sync.Mutex
	state    store.State
	role     string
	votes    int
	deadline time.Time // of the election timer
}

// Start makes a follower from what the folder has, and lets it run for ever.
func Start(address string, peers []Peer, folder string) *Node {
	n := &Node{address: address, peers: peers, role: "follower"}
	n.file, n.state = store.Open(folder)
	n.resetTimer()
	go func() {
		for range time.NewTicker(50 * time.Millisecond).C {
			n.tick()
		}
	}()
	return n
}

// Status returns the role and the saved state.
func (n *Node) Status() (string, store.State) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.role, n.state
}

// Vote answers a candidate.
func (n *Node) Vote(_ context.Context, request Request) (Reply, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.seeTerm(request.Term)
	if request.Term == n.state.Term && n.state.VotedFor == "" {
		n.state.VotedFor = request.From
		n.file.Save(n.state) // before the reply
		n.resetTimer()
	}
	return Reply{n.state.Term, request.Term == n.state.Term && n.state.VotedFor == request.From}, nil
}

// Heartbeat answers a leader.
func (n *Node) Heartbeat(_ context.Context, request Request) (Reply, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.seeTerm(request.Term)
	if request.Term == n.state.Term {
		n.role, n.votes = "follower", 0
		n.resetTimer()
	}
	return Reply{Term: n.state.Term}, nil
}

func (n *Node) tick() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.role == "leader" {
		for _, peer := range n.peers {
			go n.ask(peer.Heartbeat, n.state.Term)
		}
	} else if time.Now().After(n.deadline) {
		n.state = store.State{Term: n.state.Term + 1, VotedFor: n.address}
		n.role, n.votes = "candidate", 1
		n.file.Save(n.state)
		n.resetTimer()
		for _, peer := range n.peers {
			go n.ask(peer.Vote, n.state.Term)
		}
	}
}

func (n *Node) ask(call func(context.Context, Request) (Reply, error), term int) {
	ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
	defer cancel()
	reply, err := call(ctx, Request{term, n.address})
	if err != nil {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.seeTerm(reply.Term)
	if reply.Granted && n.state.Term == term && n.role == "candidate" {
		if n.votes++; 2*n.votes > len(n.peers)+1 {
			n.role, n.votes = "leader", 0
			log.Printf("%s leads in term %d", n.address, term)
		}
	}
}

// The callers of the following hold the lock.

func (n *Node) resetTimer() {
	n.deadline = time.Now().Add(time.Duration(150+rand.Intn(150)) * time.Millisecond)
}

func (n *Node) seeTerm(term int) {
	if term > n.state.Term {
		n.state, n.role, n.votes = store.State{Term: term}, "follower", 0
		n.file.Save(n.state)
	}
}
