protocol("count-down", "one question, one answer")
usual { servers = 2, network = "at-most-once" }
volatile { asked = flag, open = up_to(1) }
message "Ask" {}
message "Answer" {}
function input.Ask(me) needs(not me.asked) me.asked, me.open = true, 1 broadcast(Ask {}) end
function receive.Ask(me, m) send(m.from, Answer {}) end
function receive.Answer(me, m) me.open = me.open - 1 end
reachable("answered", "a question is answered", function(a) return a.asked and a.open == 0 end)
