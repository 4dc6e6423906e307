# base: incident
# A leader stops its election timer, and does not start it when a reply deposes it.
s|^\tdeadline time.Time .*|&\n\tisArmed  bool|
s|} else if time.Now().After|} else if n.isArmed \&\& time.Now().After|
s|^func (n \*Node) resetTimer() {|&\n\tn.isArmed = true|
s|^\tn.role = Leader$|\tn.role, n.isArmed = Leader, false|
