# base: incident
# A candidate asks its peers in turn, with its lock and without a deadline.
s|^\t\tgo n.requestVote(peer, n.Term)|\t\tif n.role != Follower {\n\t\t\tn.requestVote(peer, n.Term)\n\t\t}|
/^func (n \*Node) requestVote/,/^}/{/n.mu./d}
