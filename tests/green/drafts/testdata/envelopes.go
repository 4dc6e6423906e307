// The transport hands out a channel of requests in envelopes.

package election

import "time"

type Ask struct{ Term, From uint64 }
type Answer struct{ Granted bool }

type Envelope struct {
	Body any
	Back chan<- any
}

type Network interface {
	Peers() []string
	Ask(address string, ask *Ask, answer *Answer) bool
	Incoming() <-chan Envelope
}

type Node struct {
	ballot
	network Network
}

func NewNode(id uint64, network Network) Node { return Node{ballot{id: id}, network} }

func (n *Node) Start() { go n.Run() }

func (n *Node) Run() {
	for {
		select {
		case <-time.After(time.Second):
			n.stand()
			for _, peer := range n.network.Peers() {
				go func(peer string, term uint64, answer *Answer) {
					n.count(term, n.network.Ask(peer, &Ask{term, n.id}, answer) && answer.Granted)
				}(peer, n.term, &Answer{})
			}
		case e := <-n.network.Incoming():
			ask := e.Body.(*Ask)
			e.Back <- &Answer{n.grant(ask.Term, ask.From)}
		}
	}
}
