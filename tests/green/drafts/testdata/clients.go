// There is no constructor and no loop. Each peer has a client that takes plain numbers.

package election

type Client interface {
	RequestVote(term uint64) (uint64, bool, error)
}

type Node struct {
	ballot
	ID    uint64
	Peers []Client
}

func (n *Node) Tick() {
	n.id = n.ID
	n.stand()
	for _, peer := range n.Peers {
		go func(peer Client, term uint64) {
			term, granted, _ := peer.RequestVote(term)
			n.count(term, granted)
		}(peer, n.term)
	}
}

func (n *Node) OnRequestVote(from, term uint64) (uint64, bool) { return term, n.grant(term, from) }
