# base: incident
# A node stands only when all its heartbeats have ended.
s|^\tdeadline time.Time .*|&\n\topen     int|
s|} else if time.Now().After|} else if n.open == 0 \&\& time.Now().After|
s|^\t\t\t\tgo n.sendHeartbeat(peer, n.Term)|\t\t\t\tn.open++\n&|
s|^func (n \*Node) sendHeartbeat.*|&\n\tdefer func() {\n\t\tn.mu.Lock()\n\t\tn.open--\n\t\tn.mu.Unlock()\n\t}()|
