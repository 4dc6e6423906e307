// If a node can send but hears nothing, its polls keep the other two from ever standing.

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
			n.role, n.yes = "polling", map[int]bool{n.me: true}
			n.tell("poll") // again at each tick
		}
		n.mu.Unlock()
	}
}

func (n *Node) Take(m Note) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if m.Term > n.kept.Term {
		n.kept.Term, n.kept.Vote, n.role, n.yes = m.Term, -1, "follower", nil
	}
	answer := func(kind string) { n.send(m.From, Note{kind, n.kept.Term, n.me}) }
	switch {
	case m.Term < n.kept.Term:
		if m.Kind == "poll" || m.Kind == "beat" {
			answer("stale")
		}
	case m.Kind == "ask" && n.kept.Vote < 0:
		n.kept.Vote = m.From
		n.wait()
		answer("vote")
	case m.Kind == "vote" && n.role == "candidate":
		if n.yes[m.From] = true; 2*len(n.yes) > n.size {
			n.role, n.yes = "leader", map[int]bool{}
		}
	case m.Kind == "beat":
		n.role, n.yes = "follower", nil
		n.wait()
	case m.Kind == "poll" && n.role != "leader":
		n.wait() // the bug: a poll is no sign of a leader
		answer("go")
	case m.Kind == "go" && n.role == "polling":
		if n.yes[m.From] = true; 2*len(n.yes) > n.size {
			n.wait()
			n.stand()
		}
	}
}
