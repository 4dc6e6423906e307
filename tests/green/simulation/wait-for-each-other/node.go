// Two candidates each hold the lock that the other's call needs, until a deadline passes.

package election

import (
	"context"
	"math/rand"
	"sync"
	"time"
)

type Ask struct{ Term int }
type Node struct {
	mu    sync.Mutex
	term  int
	leads bool
	peers []int
	call  func(context.Context, int, Ask, *bool) error
}

func (n *Node) Vote(a Ask, yes *bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if *yes = a.Term > n.term; *yes {
		n.term, n.leads = a.Term, false
	}
}

func (n *Node) Run() {
	for {
		time.Sleep(time.Duration(300+rand.Intn(300)) * time.Millisecond)
		n.mu.Lock() // the bug: it is held during the calls
		if !n.leads {
			n.term++
			votes := 1
			for _, p := range n.peers {
				ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
				if yes := false; n.call(ctx, p, Ask{n.term}, &yes) == nil && yes {
					votes++
				}
				cancel()
			}
			n.leads = 2*votes > len(n.peers)+1
		}
		n.mu.Unlock()
	}
}
