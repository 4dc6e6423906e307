//go:build scrutineer

// One election on several transports. The variable CASE names one, and FIXED=1 takes its correct
// twin.
package main

import (
	"math/rand"
	"net"
	"os"
	"sync"
	"time"

	"scrutineer/sim"
)

// A transport calls a peer. The election ignores a peer that has left.
type transport func(peer, method string, term int64) (isGranted, hasLeft bool)

var (
	// Each case serves the listener, and connects to the peers.
	cases   = map[string]func(*Node, net.Listener) transport{}
	isFixed = os.Getenv("FIXED") != ""
)

type Node struct {
	peers []string

	mu            sync.Mutex
	role          string
	term          int64
	votes, voters int // The node has so many votes, from a cluster of so many.
	deadline      time.Time
}

func (n *Node) become(role string, term int64) {
	n.role, n.term, n.votes, n.voters = role, term, 1, len(n.peers)+1
	n.deadline = time.Now().Add(time.Duration(300+rand.Intn(300)) * time.Millisecond)
}

func (n *Node) Vote(term int64, isGranted *bool) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if *isGranted = term > n.term; *isGranted {
		n.become("follower", term)
	}
	return nil
}

func (n *Node) Heartbeat(term int64, _ *bool) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if term >= n.term {
		n.become("follower", term)
	}
	return nil
}

func (n *Node) elect(call transport) {
	for range time.Tick(100 * time.Millisecond) {
		n.mu.Lock()
		if n.role == "leader" {
			for _, peer := range n.peers {
				go call(peer, "Heartbeat", n.term)
			}
		} else if time.Now().After(n.deadline) {
			n.become("candidate", n.term+1)
			for _, peer := range n.peers {
				go n.ask(call, peer, n.term)
			}
		}
		n.mu.Unlock()
	}
}

func (n *Node) ask(call transport, peer string, term int64) {
	isGranted, hasLeft := call(peer, "Vote", term)
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.role != "candidate" || n.term != term {
		return
	} else if isGranted {
		n.votes++
	} else if hasLeft {
		n.voters--
	}
	if 2*n.votes > n.voters {
		n.role = "leader"
	}
}

func scrutineer() {
	sim.Main("connections", func(h sim.Host) sim.Node {
		n := &Node{peers: h.PeerAddresses()}
		h.Load(&n.term)
		n.become("follower", n.term)
		listener, _ := net.Listen("tcp", sim.Address(h.Me))
		go func() { n.elect(cases[os.Getenv("CASE")](n, listener)) }()
		return sim.Node{Disk: func() any { return n.term },
			View: func() sim.Object { return sim.Object{"role": n.role, "term": n.term} }}
	}, "cases")
}
