// Package halves is an election whose node saves a new term between two assignments.
// halves_test.py explains the values of `order` and `store`.
package halves

import (
	"math/rand"
	"sync"
	"time"
)

type Message struct {
	Kind       string
	Term, From int
}

type Ballot struct{ Term, Vote int }

// A Store is safe for several goroutines, as most stores are.
type Store struct {
	kind         string
	mu, inner    sync.Mutex
	ballot       Ballot
	jobs, isDone chan Ballot
}

func (s *Store) access(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.kind == "nested" {
		s.inner.Lock()
		defer s.inner.Unlock()
	}
	f()
}

func (s *Store) Save(b Ballot) {
	if s.kind == "worker" {
		s.jobs <- b
		<-s.isDone
		return
	}
	s.access(func() { s.ballot = b })
}

func (s *Store) work() {
	for b := range s.jobs {
		s.access(func() { s.ballot = b })
		s.isDone <- b
	}
}

func (s *Store) Term() (term int) {
	s.access(func() { term = s.ballot.Term })
	return term
}

// A Node belongs to the goroutine of Run, unless its order says otherwise.
type Node struct {
	id    int
	peers []int
	order string
	send  func(to int, m Message)
	inbox chan Message
	store *Store

	mu         sync.Mutex
	role       string
	term, vote int
	votes      map[int]bool
	owes       bool // The node has neither saved its term nor asked for votes.
}

func (n *Node) Receive(m Message) error {
	if term := n.store.Term(); m.Term >= term {
		n.inbox <- m
	}
	if n.order == "acks" && m.Kind == "ask" {
		n.send(m.From, Message{"ack", 0, n.id})
	}
	return nil
}

func (n *Node) Run() {
	for {
		wait := time.Duration(150+rand.Intn(150)) * time.Millisecond
		if n.role == "leader" || n.owes {
			wait = 50 * time.Millisecond
		}
		select {
		case m := <-n.inbox:
			n.handle(m)
		case <-time.After(wait):
			n.timeout()
		}
	}
}

func (n *Node) broadcast(kind string, term int) {
	for _, peer := range n.peers {
		n.send(peer, Message{kind, term, n.id})
	}
}

func (n *Node) beat() {
	if n.role == "leader" {
		n.broadcast("heartbeat", n.term)
	}
}

func (n *Node) save() { n.store.Save(Ballot{n.term, n.vote}) }

func (n *Node) stand() {
	n.role, n.term, n.vote, n.votes = "candidate", n.term+1, n.id, map[int]bool{n.id: true}
}

func (n *Node) timeout() {
	switch {
	case n.role == "leader":
		n.beat()
	case n.order == "tells_first":
		n.broadcast("ask", n.term+1)
		n.stand()
	case n.order == "lazy" && !n.owes:
		n.broadcast("bye", n.term)
		n.stand()
		n.owes = true
	default:
		if !n.owes {
			n.stand()
		}
		if n.owes = false; n.order != "unsaved" {
			n.save()
		}
		n.broadcast("ask", n.term)
	}
}

func (n *Node) locked(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
}

func (n *Node) enter(term int) {
	begin := func() { n.term, n.vote, n.owes = term, -1, false }
	end := func() { n.role = "follower" }
	switch n.order {
	case "one_lock":
		n.locked(func() { begin(); n.save(); end() })
	case "two_locks":
		n.locked(begin)
		n.locked(end)
		n.save()
	case "role_first":
		end()
		begin()
		n.save()
	case "vote_last":
		n.role, n.term = "follower", term
		n.store.Save(Ballot{term, -1})
		n.vote = -1
	default:
		begin()
		n.save()
		if n.order == "sends" {
			n.beat()
		} else if n.order == "sleeps" {
			time.Sleep(time.Millisecond)
		}
		if n.order != "stays" {
			end()
		}
	}
}

func (n *Node) handle(m Message) {
	if m.Term > n.term {
		n.enter(m.Term)
	}
	switch {
	case m.Term < n.term:
	case m.Kind == "heartbeat":
		n.role = "follower"
	case m.Kind == "ask" && (n.vote == -1 || n.vote == m.From):
		n.vote = m.From
		n.save()
		n.send(m.From, Message{"vote", n.term, n.id})
	case m.Kind == "vote" && n.role == "candidate":
		if n.votes[m.From] = true; 2*len(n.votes) > len(n.peers)+1 {
			n.role = "leader"
		}
	}
}
