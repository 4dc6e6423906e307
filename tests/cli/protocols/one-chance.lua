-- Once n2 is in term 4, nobody ever leads. Far gaps do not decide that.
protocol("one-chance", "n1 can rise only once, and n2 for ever")
usual { servers = 2, timeouts = "suspect" }
persistent { term = term }
volatile { leads = flag, has_risen = flag }
message "Offer" { term = term }
function input.Timeout(me) needs(me.id == n2 and not me.leads) me.term = me.term + 1 + 1 end
function input.Rise(me) needs(me.id == n1 and not me.has_risen) me.term, me.has_risen = me.term + 1 + 1, true end
function input.Tell(me) needs(me.id == n1) broadcast(Offer { term = me.term }) end
function receive.Offer(me, m) if m.term + 1 >= me.term then me.leads = true end end
waits_for_silence("Timeout", "leader")
function signal(me) return me.leads end
function heeds(me) return all_nodes - me.id end
reachable("leader", "some node leads", function(a) return a.leads end)
