// An election without terms. After a race between two callbacks, two nodes work for ever.

package election

import (
	"sync"
	"time"
)

// The lowest live number leads in the end. Two may lead for a while, by design.
type Node struct {
	mu           sync.Mutex
	me           int
	leads, heard bool
	shout        func()
	changed      func(bool)
}

func (n *Node) set(leads bool) {
	if n.leads != leads {
		n.leads = leads
		go n.changed(leads) // the bug: two of these can overtake each other
	}
}

func (n *Node) Run() {
	for {
		n.mu.Lock()
		n.set(!n.heard)
		n.heard = false
		pause := 3 * time.Second
		if n.leads {
			n.shout()
			pause = time.Second
		}
		n.mu.Unlock()
		time.Sleep(pause)
	}
}

type Claim struct{ From int }

func (n *Node) Take(c Claim) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if c.From < n.me {
		n.heard = true
		n.set(false)
	}
}
