-- n1 begins alone and lets others join through a joint configuration, which counts from when it is appended.
protocol("joint-join", "a leader can always be elected again")
guard("vote_in_any_role", "whoever is asked votes, also if it does not know that it is a member")
usual { servers = 3, network = "at-most-once" }
local config = record_of { term = term, old = set_of_nodes, new = set_of_nodes }
persistent { term = term, voted_for = node_or_none, log = list_of(config, 2) }
volatile { role = one_of("follower", "candidate", "leader"), votes = set_of_nodes, acks = set_of_nodes, commit = up_to(2) }
history("elected")
message "RequestVote" { term = term, last_term = term, size = up_to(2) }
message "Vote" { term = term, granted = flag }
message "Append" { term = term, log = list_of(config, 2) }
message "Appended" { term = term, size = up_to(2) }
local function current(me)
  if #me.log == 0 then return { term = term_0, old = nobody + n1, new = nobody + n1 } end
  return me.log[#me.log]
end
local function is_member(me, n) return current(me).old:has(n) or current(me).new:has(n) end
local function is_quorum(me, set)
  local c = current(me)
  return 2 * #(set & c.old) > #c.old and 2 * #(set & c.new) > #c.new
end
local function follow(me, t)
  if t > me.term then me.voted_for = none end
  me.term, me.role, me.votes, me.acks = t, "follower", nobody, nobody
end
local function tally(me)
  if is_quorum(me, me.votes) then me.role, me.votes, me.acks = "leader", nobody, { me.id } record(me.term) end
end
function input.Timeout(me)
  needs(me.role ~= "leader" and is_member(me, me.id))
  me.term = me.term + 1
  me.role, me.voted_for, me.votes = "candidate", me.id, { me.id }
  broadcast(RequestVote { term = me.term, last_term = current(me).term, size = #me.log })
  tally(me)
end
function receive.RequestVote(me, m)
  if not guards.vote_in_any_role and not (is_member(me, me.id) and is_member(me, m.from)) then return end
  if m.term > me.term then follow(me, m.term) end
  local good = m.last_term > current(me).term or m.last_term == current(me).term and m.size >= #me.log
  local grants = m.term == me.term and good and (me.voted_for == none or me.voted_for == m.from)
  if grants then me.voted_for = m.from end
  send(m.from, Vote { term = me.term, granted = grants })
end
function receive.Vote(me, m)
  if m.term > me.term then follow(me, m.term) end
  if me.role ~= "candidate" or m.term ~= me.term or not m.granted then return end
  me.votes = me.votes + m.from
  tally(me)
end
function input.Admit(me, peer)
  needs(me.role == "leader" and #me.log == 0 and not is_member(me, peer))
  me.log = me.log + { term = me.term, old = current(me).new, new = current(me).new + peer }
  me.acks = { me.id }
end
function input.LeaveJoint(me)
  needs(me.role == "leader" and #me.log == 1 and me.commit == 1)
  me.log = me.log + { term = me.term, old = current(me).new, new = current(me).new }
  me.acks = { me.id }
end
function input.Send(me) needs(me.role == "leader") broadcast(Append { term = me.term, log = me.log }) end
function input.StepDown(me) needs(me.role == "leader" and me.commit < #me.log) follow(me, me.term) end
function receive.Append(me, m)
  if m.term < me.term then return end
  follow(me, m.term)
  if #m.log > #me.log or me.log:first(#m.log) ~= m.log then me.log = m.log end
  send(m.from, Appended { term = me.term, size = #m.log })
end
function receive.Appended(me, m)
  if me.role ~= "leader" or m.term ~= me.term or m.size ~= #me.log then return end
  me.acks = me.acks + m.from
  if is_quorum(me, me.acks) then me.commit = #me.log end
end
invariant("election_safety", "at most one server was elected in any term",
          function(a, b) return #(a.elected & b.elected) == 0 end)
reachable("leader", "some server leads", function(a) return a.role == "leader" and a.up end)
