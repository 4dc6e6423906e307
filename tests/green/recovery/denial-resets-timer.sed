# base: incident
# Timeouts go by rank, a node without data gets no vote, and a denied request restarts the timer.
s|^\tVotedFor string|&\n\tHasData  bool // from a leader|
s|^\tFrom string|&\n\tData bool|
s|Request{term, n.address}|Request{term, n.address, n.HasData}|
s|Durable{Term: term}, Follower|Durable{term, "", n.HasData}, Follower|
s|Durable{n.Term + 1, n.address}|Durable{n.Term + 1, n.address, n.HasData}|
s|^\tn.role = Leader$|\tn.role, n.HasData = Leader, true\n\tn.save(n.Durable)|
s|^\t\tn.role = Follower$|\t\tn.role, n.HasData = Follower, true\n\t\tn.save(n.Durable)|
s#if request.Term == n.Term && (n.VotedFor#if (request.Data || !n.HasData) \&\& request.Term == n.Term \&\& (n.VotedFor#
s|150+rand.Intn(150)|150*int(n.address[1]-'0')+rand.Intn(50)|
s|^\t\tn.Durable, n.role = Durable{term, .*|&\n\t\tn.resetTimer()|
