// Package disk is a correct election that keeps its term in a file. The variable CASE changes it.
package disk

import (
	"os"
	"time"
)

type Note struct {
	IsVote     bool
	Term, From int
}

type Node struct {
	me, size, term int
	role           string
	send           func(int, Note)
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// The file has one byte for each term.
func (n *Node) enter(term int, role string) {
	file, err := os.OpenFile("term", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	check(err)
	_, err = file.Write(make([]byte, term-n.term))
	check(err)
	if os.Getenv("CASE") != "no sync" {
		check(file.Sync())
	}
	check(file.Close())
	n.term, n.role = term, role
}

func (n *Node) load() {
	stored, _ := os.ReadFile("term")
	n.term, n.role = len(stored), "follower"
	isFounder := os.Getenv("CASE") == "first term" && n.term == 0
	if isFounder && os.WriteFile("term", []byte{0}, 0o600) == nil {
		n.term = 1
	}
}

func (n *Node) run() {
	for range time.Tick(time.Second) {
		if n.role == "leader" {
			continue
		}
		n.enter(n.term+1, "candidate")
		for k := 1; k < n.size; k++ {
			n.send((n.me+k)%n.size, Note{false, n.term, n.me})
		}
	}
}

// Take counts on at most three nodes, where one more vote is a majority.
func (n *Node) Take(note Note) {
	if !note.IsVote && note.Term > n.term {
		n.enter(note.Term, "follower")
		n.send(note.From, Note{true, n.term, n.me})
	} else if note.IsVote && note.Term == n.term && n.role == "candidate" {
		n.role = "leader"
	}
}
