// Package election has a voter that erases its vote in the step in which it gives the vote.
package election

import (
	"math/rand"
	"sync"
	"time"
)

type Note struct {
	Kind       string
	Term, From int
}
type Kept struct {
	Term, Vote int
}
type Node struct {
	mu       sync.Mutex
	me, size int
	kept     Kept
	role     string
	yes      map[int]bool
	due      time.Time
	send     func(int, Note)
}

func (n *Node) wait() { n.due = time.Now().Add(time.Duration(300+rand.Intn(300)) * time.Millisecond) }

func (n *Node) tell(kind string) {
	for p := 0; p < n.size; p++ {
		if p != n.me {
			n.send(p, Note{kind, n.kept.Term, n.me})
		}
	}
}

func (n *Node) stand() {
	n.kept.Term, n.kept.Vote = n.kept.Term+1, n.me
	n.role, n.yes = "candidate", map[int]bool{n.me: true}
	n.tell("ask")
}

func (n *Node) Run() {
	for range time.Tick(50 * time.Millisecond) {
		n.mu.Lock()
		if n.role == "leader" {
			n.tell("beat")
		} else if time.Now().After(n.due) {
			n.wait()
			n.stand()
		}
		n.mu.Unlock()
	}
}

func (n *Node) Take(m Note) {
	n.mu.Lock()
	defer n.mu.Unlock()
	outbid := n.role == "candidate" && m.Term > n.kept.Term
	if m.Term > n.kept.Term {
		n.kept.Term, n.kept.Vote, n.role, n.yes = m.Term, -1, "follower", nil
	}
	answer := func(kind string) { n.send(m.From, Note{kind, n.kept.Term, n.me}) }
	switch {
	case m.Term < n.kept.Term:
	case m.Kind == "ask" && n.kept.Vote < 0:
		n.kept.Vote = m.From
		n.wait()
		answer("vote")
		if outbid {
			n.kept.Vote = -1 // a bug: it erases the vote that it has just given
		}
	case m.Kind == "vote" && n.role == "candidate":
		if n.yes[m.From] = true; 2*len(n.yes) > n.size {
			n.role, n.yes = "leader", map[int]bool{}
		}
	case m.Kind == "beat":
		n.role, n.yes = "follower", nil
		n.wait()
	}
}
