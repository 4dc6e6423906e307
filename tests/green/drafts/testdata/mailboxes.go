// Messages with private fields go through an inbox and an outbox.

package election

import "time"

type message struct {
	from, to, term    uint64
	isAnswer, granted bool
}

type Node struct {
	ballot
	peers []uint64
	in    <-chan message
	out   chan<- message
}

func NewNode(id uint64, peers []uint64, inbox <-chan message, outbox chan<- message) *Node {
	return &Node{ballot{id: id}, peers, inbox, outbox}
}

func (n *Node) Run(stop <-chan struct{}) {
	for {
		select {
		case <-stop:
			return
		case <-time.After(time.Second):
			n.stand()
			for _, peer := range n.peers {
				n.out <- message{from: n.id, to: peer, term: n.term}
			}
		case m := <-n.in:
			n.handle(m)
		}
	}
}

func (n *Node) handle(m message) {
	if m.isAnswer {
		n.count(m.term, m.granted)
	} else {
		n.out <- message{n.id, m.from, m.term, true, n.grant(m.term, m.from)}
	}
}
