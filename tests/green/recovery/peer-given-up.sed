# base: incident
# After one failed heartbeat a node sends none to that peer again.
s|^\tdeadline time.Time .*|&\n\tisDead   map[string]bool|
s|^\treturn n$|\tn.isDead = map[string]bool{}\n&|
s|^\t\t\t\tgo n.sendHeartbeat(peer, n.Term)|\t\t\t\tif !n.isDead[peer] {\n\t&\n\t\t\t\t}|
/^func (n \*Node) sendHeartbeat/,/^}/s|^\t}$|\t} else {\n\t\tn.mu.Lock()\n\t\tdefer n.mu.Unlock()\n\t\tn.isDead[peer] = true\n\t}|
