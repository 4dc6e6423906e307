# base: incident
# A heartbeat restarts the timer only at a node that has voted for its sender.
/^func (n \*Node) Heartbeat/,/^}/s|^\t\tn.resetTimer()|\t\tif n.VotedFor == request.From {\n\t\t\tn.resetTimer()\n\t\t}|
