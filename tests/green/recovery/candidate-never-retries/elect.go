// A candidate never stands again, so two candidates and a loss leave no leader for ever.

package elect

import (
	"net"
	"net/rpc"
	"sync"
	"time"
)

type Ask struct {
	Term int
	From string
}
type Node struct {
	mu       sync.Mutex
	me, vote string
	role     string
	term     int
	peers    []string
	heard    bool
}

func Start(me string, peers []string) *Node {
	n := &Node{me: me, peers: peers, role: "follower"}
	rpc.Register(n)
	l, _ := net.Listen("tcp", me)
	go rpc.Accept(l)
	go func() {
		for range time.Tick(time.Second) {
			n.tick()
		}
	}()
	return n
}

func call(to, method string, a Ask) (yes bool) {
	if c, err := rpc.Dial("tcp", to); err == nil {
		defer c.Close()
		c.Call(method, a, &yes)
	}
	return
}

func (n *Node) see(term int) {
	if term > n.term {
		n.term, n.role, n.vote = term, "follower", ""
	}
}

func (n *Node) Vote(a Ask, yes *bool) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.see(a.Term)
	if *yes = a.Term == n.term && (n.vote == "" || n.vote == a.From); *yes {
		n.vote, n.heard = a.From, true
	}
	return nil
}

func (n *Node) Beat(a Ask, _ *bool) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.see(a.Term); a.Term == n.term {
		n.role, n.heard = "follower", true
	}
	return nil
}

func (n *Node) tick() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.role == "leader" {
		for _, p := range n.peers {
			p, a := p, Ask{n.term, n.me}
			go call(p, "Node.Beat", a)
		}
		return
	}
	if n.heard {
		n.heard = false
		return
	}
	if n.role == "candidate" {
		return // the bug: a split vote lasts for ever
	}
	n.term, n.role, n.vote = n.term+1, "candidate", n.me
	a, votes := Ask{n.term, n.me}, 1
	for _, p := range n.peers {
		go func(p string) {
			if !call(p, "Node.Vote", a) {
				return
			}
			n.mu.Lock()
			defer n.mu.Unlock()
			if votes++; n.term == a.Term && n.role == "candidate" && 2*votes > len(n.peers)+1 {
				n.role = "leader"
			}
		}(p)
	}
}
