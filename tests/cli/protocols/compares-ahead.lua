-- A rule compares with me.term + 1 in the last term, and enters no later one.
protocol("compare", "a node gives up for good when it hears of an earlier term")
usual { servers = 2 }
persistent { term = term }
volatile { leads = flag, gave_up = flag }
message "Note" { term = term }
function input.Timeout(me)
  needs(me.id == n1 and not me.leads and not me.gave_up)
  me.term = me.term + 1
  send(me.id, Note { term = me.term })
end
function receive.Note(me, m)
  if m.term == me.term then me.leads = not me.gave_up return end
  if m.term > me.term + 1 then return end  -- from too far ahead
  me.gave_up = true
end
reachable("leader", "some node leads", function(a) return a.leads end)
