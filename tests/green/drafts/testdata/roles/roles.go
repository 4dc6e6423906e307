// Package roles has a node with a struct for its role, and one for its state.
package roles

import "time"

type progress struct {
	viewID int
	leader string
}

type Node struct {
	id        string
	now       *progress
	candidate *Candidate
}

type Candidate struct{ *Node }

func NewCandidate(n *Node) *Candidate { return &Candidate{n} }

func (c *Candidate) Loop() {
	for range time.Tick(time.Second) {
		c.now.viewID, c.now.leader = c.now.viewID+1, c.id
	}
}

func NewNode(id string) *Node {
	n := &Node{id: id, now: &progress{}}
	n.candidate = NewCandidate(n)
	return n
}

func (n *Node) Start() { go n.candidate.Loop() }
