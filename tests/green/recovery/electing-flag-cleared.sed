# base: incident
# A node stands only if no election is open; a failed call counts.
s|^\tdeadline time.Time .*|&\n\topen     int // calls of the election|
s|} else if time.Now().After|} else if n.open == 0 \&\& time.Now().After|
s|^\tn.becomeCandidate()$|&\n\tn.open = len(n.peers)|
s|^\treply, err := n.call(peer, "Node.RequestVote", term)|&\n\tn.mu.Lock()\n\tn.open--\n\tn.mu.Unlock()|
