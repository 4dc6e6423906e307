# base: incident
# A leader that has had no reply for 300 ms steps down, and a follower that hears a leader gives no vote.
s|^\tdeadline time.Time .*|&\n\theard    time.Time\n\tanswered time.Time|
s|^\t\tif n.role == Leader {|\t\tif n.role == Leader \&\& time.Since(n.answered) > 300*time.Millisecond {\n\t\t\tn.role = Follower\n\t\t\tn.resetTimer()\n\t\t} else if n.role == Leader {|
s|^\tn.role = Leader$|\tn.role, n.answered = Leader, time.Now()|
s|^\t\tn.seeTerm(reply.Term)|&\n\t\tn.answered = time.Now()|
s|^\t\tn.role = Follower$|\t\tn.role, n.heard = Follower, time.Now()|
/^func (n \*Node) RequestVote/,/^}/s|^\tn.seeTerm(request.Term)|\tif time.Since(n.heard) < 100*time.Millisecond {\n\t\treturn nil\n\t}\n&|
