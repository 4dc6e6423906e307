-- With a crash and a cut, the search for loops is large.
protocol("deaf-candidate", "two live servers of three elect a leader")
guard("candidate_answers", "a candidate answers a pre-vote of its own term")
usual { timeouts = "suspect" }
persistent { term = term, voted_for = node_or_none, long = flag }
volatile { role = one_of("follower", "asking", "candidate", "leader") }
message "Ask" { term = term, long = flag }
message "Yes" { term = term }
message "Request" { term = term, long = flag }
message "Vote" { term = term, granted = flag }
message "Append" { term = term, long = flag }
local function follow(me, t) if t > me.term then me.voted_for = none end me.term, me.role = t, "follower" end
local function stand(me)
  me.term, me.role, me.voted_for = me.term + 1, "candidate", me.id
  broadcast(Request { term = me.term, long = me.long })
end
function input.Timeout(me)
  needs(me.role ~= "leader")
  if me.role == "candidate" then stand(me) return end
  me.role = "asking"
  broadcast(Ask { term = me.term, long = me.long })
end
function receive.Ask(me, m, hears)
  if m.term > me.term then follow(me, m.term) end
  if m.term < me.term then send(m.from, Vote { term = me.term, granted = false }) return end
  if me.role == "leader" or hears or me.role == "candidate" and not guards.candidate_answers then return end
  if m.long or not me.long then send(m.from, Yes { term = m.term }) end
end
function receive.Yes(me, m) if me.role == "asking" and m.term == me.term then stand(me) end end  -- three servers
function receive.Request(me, m)
  if m.term > me.term then follow(me, m.term) end
  local grants = m.term == me.term and me.voted_for == none and (m.long or not me.long)
  if grants then me.voted_for = m.from end
  send(m.from, Vote { term = me.term, granted = grants })
end
function receive.Vote(me, m)
  if m.term > me.term then follow(me, m.term) end
  if me.role == "candidate" and m.term == me.term and m.granted then me.role = "leader" end
end
function input.Write(me) needs(me.role == "leader" and not me.long) me.long = true end
function input.Send(me) needs(me.role == "leader") broadcast(Append { term = me.term, long = me.long }) end
function receive.Append(me, m)
  if m.term < me.term then send(m.from, Vote { term = me.term, granted = false }) return end
  follow(me, m.term)
  me.long = m.long
end
waits_for_silence("Timeout", "leader")
function signal(me) return me.role == "leader" and me.term end
function heeds(me) return all_nodes - me.id, me.term end
reachable("leader", "some live server leads", function(a) return a.up and a.role == "leader" end)
