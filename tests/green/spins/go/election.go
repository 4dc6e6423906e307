// Package election has the loops of spins_test.py.
package election

import (
	"math/rand"
	"net/rpc"
	"sync"
	"sync/atomic"
	"time"
)

// Request asks for a vote, or is a leader's heartbeat.
type Request struct {
	Term int
	From string
}

// Reply answers a Request.
type Reply struct{ Granted bool }

// Store keeps a node's term and vote across restarts.
type Store interface {
	Save(term int, votedFor string)
	Load() (term int, votedFor string)
}

// Node is one member of the cluster. Serve it with net/rpc, and call Run.
type Node struct {
	address string
	peers   []string
	store   Store
	loop    string

	isDone, leads atomic.Bool
	rounds        int

	mu       sync.Mutex
	role     string
	term     int
	votedFor string
	votes    int
	deadline time.Time
}

// NewNode makes a follower. The peers are the addresses of the other nodes.
func NewNode(address string, peers []string, store Store, loop string) *Node {
	n := &Node{address: address, peers: peers, store: store, loop: loop, role: "follower"}
	n.term, n.votedFor = store.Load()
	n.resetTimer()
	return n
}

// Run sends heartbeats and starts elections, for ever.
func (n *Node) Run() {
	if n.loop == "message" {
		go n.ping()
	}
	beats := 0
	for range time.Tick(50 * time.Millisecond) {
		if n.loop == "unlocked" && n.leads.Load() {
			for !n.isDone.Load() { // unlocked
			}
		}
		if n.loop == "apply" && n.leads.Load() {
			beats = (beats + 1) % 8
			for applied := 0; beats == 0 && applied < 12_000; {
				n.mu.Lock()
				applied++
				n.mu.Unlock()
			}
		}
		for n.loop == "deaf" && n.leads.Load() { // deaf
		}
		for n.loop == "office" && n.leads.Load() {
		}
		n.mu.Lock()
		if n.role == "leader" {
			if n.loop == "flag" {
				n.isDone.Store(true)
			}
			for _, peer := range n.peers {
				go call(peer, "Node.Heartbeat", Request{n.term, n.address})
			}
		} else if time.Now().After(n.deadline) {
			n.become("candidate", n.term+1, n.address)
			for _, peer := range n.peers {
				go n.askForVote(peer, n.term)
			}
		}
		n.mu.Unlock()
	}
}

func (n *Node) askForVote(peer string, term int) {
	granted := call(peer, "Node.Vote", Request{term, n.address})
	n.mu.Lock()
	defer n.mu.Unlock()
	if granted && n.term == term && n.role == "candidate" {
		n.votes++
		if 2*(n.votes+1) > len(n.peers)+1 {
			n.role = "leader"
			n.leads.Store(true)
			n.takeOffice()
		}
	}
}

// takeOffice runs under the lock.
func (n *Node) takeOffice() {
	n.isDone.Store(false)
	switch n.loop {
	case "locked":
		for n.votes < len(n.peers) { // locked
		}
	case "sleeping":
		for n.votes < len(n.peers) {
			time.Sleep(20 * time.Millisecond) // sleeping
		}
	case "counting":
		for n.votes < len(n.peers) { // counting
			n.rounds++
		}
	case "flag", "thread", "message":
		if n.loop == "thread" {
			time.AfterFunc(30*time.Millisecond, func() { n.isDone.Store(true) })
		}
		for !n.isDone.Load() { // flag
		}
	case "clock":
		for end := time.Now().Add(30 * time.Millisecond); time.Now().Before(end); {
		}
	case "work":
		for n.rounds = 0; ; n.rounds++ {
			if n.rounds == 50_000 {
				return
			}
		}
	case "idle":
		if n.rounds++; n.rounds == 1 {
			go func() {
				for !n.isDone.Load() {
				}
			}()
		}
	}
}

func (n *Node) ping() {
	for range time.Tick(100 * time.Millisecond) {
		for _, peer := range n.peers {
			go call(peer, "Node.Ping", Request{})
		}
	}
}

// Ping needs no lock.
func (n *Node) Ping(Request, *Reply) error {
	n.isDone.Store(true)
	return nil
}

// Vote grants the first request of each term.
func (n *Node) Vote(request Request, reply *Reply) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if request.Term > n.term && (n.loop != "deaf" || n.role != "leader") {
		n.become("follower", request.Term, request.From)
		reply.Granted = true
	}
	return nil
}

// Heartbeat keeps a follower from starting an election.
func (n *Node) Heartbeat(request Request, _ *Reply) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if request.Term > n.term {
		n.become("follower", request.Term, "")
	} else if request.Term == n.term {
		n.role, n.votes = "follower", 0
		n.resetTimer()
	}
	return nil
}

func (n *Node) become(role string, term int, votedFor string) {
	n.store.Save(term, votedFor)
	n.role, n.term, n.votedFor, n.votes = role, term, votedFor, 0
	n.leads.Store(false)
	n.resetTimer()
}

func (n *Node) resetTimer() {
	n.deadline = time.Now().Add(time.Duration(150+rand.Intn(150)) * time.Millisecond)
}

func call(peer, method string, request Request) bool {
	client, err := rpc.Dial("tcp", peer)
	if err != nil {
		return false
	}
	defer client.Close()
	var reply Reply
	return client.Call(method, request, &reply) == nil && reply.Granted
}
