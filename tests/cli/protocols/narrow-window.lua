-- A voter ignores requests from far ahead, so a loop exists only beyond the usual lag.
protocol("window", "a voter ignores a request that is more than three terms ahead")
usual { servers = 3, timeouts = "suspect" }
persistent { term = term }
volatile { leads = flag, ready = flag }
message "Ask" { term = term }
message "Vote" { term = term }
function input.Timeout(me)
  needs(me.id ~= n2 and not me.leads)
  me.term = me.term + 1
  broadcast(Ask { term = me.term })
end
function input.Resend(me)
  needs(me.id ~= n2 and not me.leads and me.term > term_0)
  broadcast(Ask { term = me.term })
end
function input.Boot(me) needs(me.id == n2 and not me.ready) me.ready = true end
function receive.Ask(me, m)
  if not me.ready or m.term > me.term + 1 + 1 + 1 then return end
  me.term = m.term
  send(m.from, Vote { term = m.term })
end
function receive.Vote(me, m) if m.term == me.term then me.leads = true end end
waits_for_silence("Timeout", "leader")
function signal(me) return me.leads end
function heeds(me) return all_nodes - me.id end
reachable("leader", "some node leads", function(a) return a.leads end)
