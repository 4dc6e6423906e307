// An election with code that no check reaches.
package node

import (
	"sync"
	"time"

	"a.test/node/ballot"
	"a.test/node/logger"
)

type Node struct {
	mu     sync.Mutex
	ballot ballot.Ballot
	isWon  bool
}

func (n *Node) Run(ask func() bool) {
	time.Sleep(time.Second)
	if n.Vote(0, new(bool)) == nil && ask() {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.isWon = true
	}
}

func (n *Node) Vote(_ int, isGranted *bool) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := save(); err != nil {
		logger.Complain(err)
		return nil
	}
	err := n.ballot.Cast()
	*isGranted = err == nil
	return err
}

// Only the view calls this.
func (n *Node) Leads() bool { return n.isWon }

// The adapter replaces this.
func save() error { return generatedError() }
