// The fix of the write-up: the candidate waits for each call, and counts the votes in a map.
// Nothing ever clears that map, and nothing asks in which term a vote was given.

package main

func (n *Node) startElection() {
	n.becomeCandidate()
	n.votes[n.address] = true
	term := n.Term
	for _, peer := range n.peers {
		n.mu.Unlock()
		reply, err := n.call(peer, "Node.RequestVote", term)
		n.mu.Lock()
		if err == nil && reply.Granted {
			n.votes[peer] = true
		}
		if n.hasMajority() {
			n.becomeLeader()
			return
		}
	}
}
