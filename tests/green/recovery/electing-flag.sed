# base: incident
# A node stands only if no election is open, and a failed call never closes one.
s|^\tdeadline time.Time .*|&\n\topen     int // calls of the election|
s|} else if time.Now().After|} else if n.open == 0 \&\& time.Now().After|
s|^\tn.becomeCandidate()$|&\n\tn.open = len(n.peers)|
s|^\tif reply.Granted && n.Term == term.*|\tn.open--\n&|
