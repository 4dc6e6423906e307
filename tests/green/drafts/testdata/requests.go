// Each node has the channels of all, and a request has a channel for its reply.

package election

import "time"

type Request struct {
	Term, From uint64
	Reply      chan bool
}

type Node struct {
	ballot
	peers map[uint64]chan Request
}

func NewNode(id uint64, peers map[uint64]chan Request) *Node {
	n := &Node{ballot{id: id}, peers}
	go n.loop()
	return n
}

func (n *Node) loop() {
	for {
		select {
		case <-time.After(time.Second):
			n.stand()
			for id := range n.peers {
				if id != n.id {
					go n.ask(id, n.term)
				}
			}
		case r := <-n.peers[n.id]:
			r.Reply <- n.grant(r.Term, r.From)
		}
	}
}

func (n *Node) ask(peer, term uint64) {
	reply := make(chan bool, 1)
	n.peers[peer] <- Request{term, n.id, reply}
	n.count(term, <-reply)
}
