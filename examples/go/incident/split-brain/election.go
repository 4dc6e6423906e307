// The incident: the candidate asks for votes, and leads without waiting for them.

package main

func (n *Node) startElection() {
	n.becomeCandidate()
	for _, peer := range n.peers {
		go n.requestVote(peer, n.Term)
	}
	n.becomeLeader()
}

func (n *Node) requestVote(peer string, term int) {
	if reply, err := n.call(peer, "Node.RequestVote", term); err == nil {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.seeTerm(reply.Term)
	}
}
