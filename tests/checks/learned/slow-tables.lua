-- Its tables take many seconds, and with the guard off it has a shallow bug.
protocol("late-goroutine", "a term has one leader")
guard("kind_fixed_at_spawn", "whether a request is a pre-vote is decided when the round begins")
setting("rounds", 2, 3, "rounds that a server begins")
usual { network = "at-most-once", max_term = 2 }
persistent { term = term, voted_for = node_or_none }
volatile { role = one_of("follower", "asking", "candidate", "leader"),
           rounds = list_of(record_of { pre = flag, unsent = set_of_nodes, votes = up_to(3) }, 3) }
history("elected")
initially(function(me) me.term = term_0 + 1 end)
message "Request" { round = up_to(3), term = term, pre = flag }
message "Reply" { round = up_to(3), asked = term, pre = flag, term = term, granted = flag }
local function follow(me, t) me.role, me.term, me.voted_for = "follower", t, none end
local function with(list, k, value)
  local new = list:first(k - 1) + value
  for _, one in ipairs(list:after(k)) do new = new + one end
  return new
end
function input.Election(me)
  needs(me.role ~= "leader" and #me.rounds < settings.rounds)
  if me.role == "follower" then me.role = "asking" end
  if me.role == "candidate" then me.term, me.voted_for = me.term + 1, me.id end
  me.rounds = me.rounds + { pre = me.role == "asking", unsent = all_nodes - me.id, votes = 1 }
end
local function run(me, peer, k)
  needs(k <= #me.rounds and me.rounds[k].unsent:has(peer))
  local r = me.rounds[k]
  local pre = me.role == "asking"
  if guards.kind_fixed_at_spawn then pre = r.pre end
  me.rounds = with(me.rounds, k, { pre = r.pre, unsent = r.unsent - peer, votes = r.votes })
  send(peer, Request { round = k, pre = pre, term = pre and me.term + 1 or me.term })
end
for k = 1, 3 do input["Run" .. k] = function(me, peer) run(me, peer, k) end end
function receive.Request(me, m)
  if not m.pre and m.term > me.term then follow(me, m.term) end
  local grants = m.term >= me.term and (m.pre or me.voted_for == none or me.voted_for == m.from)
  if grants and not m.pre then me.voted_for = m.from end
  send(m.from, Reply { round = m.round, asked = m.term, pre = m.pre, term = me.term, granted = grants })
end
function receive.Reply(me, m)
  if guards.kind_fixed_at_spawn then
    if me.term > m.asked then return end
  elseif not m.pre and me.term ~= m.asked then return end
  local r = me.rounds[m.round]
  local votes = r.votes + (m.granted and 1 or 0)
  me.rounds = with(me.rounds, m.round, { pre = r.pre, unsent = r.unsent, votes = votes })
  if m.term > m.asked then return follow(me, m.term) end
  if votes > servers // 2 and me.role == "asking" then me.role = "candidate" end
  if votes > servers // 2 and me.role == "candidate" and not m.pre then me.role = "leader" record(me.term) end
end
invariant("election_safety", "one leader in a term", function(a, b) return #(a.elected & b.elected) == 0 end)
reachable("leader", "somebody leads", function(a) return a.role == "leader" end)
