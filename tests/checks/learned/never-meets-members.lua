-- Members change one at a time; a change takes effect when it is applied.
protocol("apply-time-members", "at most one server is elected in each term")
guard("no_campaign_while_unapplied", "nobody stands with a committed change that is not applied yet")
usual { servers = 5, max_term = 2, network = "at-most-once" }
local change = record_of { term = term, members = set_of_nodes }
persistent { term = term, voted_for = node_or_none, log = list_of(change, 2), commit = up_to(2), applied = up_to(2) }
volatile { role = one_of("follower", "candidate", "leader"), votes = set_of_nodes, acks = set_of_nodes }
history("elected")
message "RequestVote" { term = term, last_term = term, size = up_to(2) }
message "Vote" { term = term }
message "Append" { term = term, log = list_of(change, 2), commit = up_to(2) }
message "Appended" { term = term, size = up_to(2) }
local function members(me)
  if me.applied == 0 then return nobody + n1 + n2 + n3 end
  return me.log[me.applied].members
end
local function is_quorum(me, set) return 2 * #(set & members(me)) > #members(me) end
local function last_term(me) if #me.log == 0 then return term_0 end return me.log[#me.log].term end
local function follow(me, t)
  if t > me.term then me.voted_for = none end
  me.term, me.role, me.votes, me.acks = t, "follower", nobody, nobody
end
function input.Timeout(me)
  needs(me.role ~= "leader" and members(me):has(me.id))
  needs(me.applied == me.commit or not guards.no_campaign_while_unapplied)
  me.term = me.term + 1
  me.role, me.voted_for, me.votes = "candidate", me.id, { me.id }
  broadcast(RequestVote { term = me.term, last_term = last_term(me), size = #me.log })
end
function receive.RequestVote(me, m)
  if m.term > me.term then follow(me, m.term) end
  local good = m.last_term > last_term(me) or m.last_term == last_term(me) and m.size >= #me.log
  if m.term == me.term and good and (me.voted_for == none or me.voted_for == m.from) then
    me.voted_for = m.from
    send(m.from, Vote { term = me.term })
  end
end
function receive.Vote(me, m)
  if me.role ~= "candidate" or m.term ~= me.term then return end
  me.votes = me.votes + m.from
  if is_quorum(me, me.votes) then me.role, me.votes = "leader", nobody record(me.term) end
end
function input.Add(me, peer)
  needs(me.role == "leader" and #me.log < 2 and me.applied == #me.log and not members(me):has(peer))
  me.log = me.log + { term = me.term, members = members(me) + peer }
  me.acks = { me.id }
end
function input.Send(me)
  needs(me.role == "leader")
  broadcast(Append { term = me.term, log = me.log, commit = me.commit })
end
function receive.Append(me, m)
  if m.term < me.term then return end
  follow(me, m.term)
  if #m.log > #me.log or me.log:first(#m.log) ~= m.log then me.log = m.log end
  me.commit = max(me.commit, m.commit)
  send(m.from, Appended { term = me.term, size = #m.log })
end
function receive.Appended(me, m)
  if me.role ~= "leader" or m.term ~= me.term or m.size ~= #me.log or last_term(me) ~= me.term then return end
  me.acks = me.acks + m.from
  if is_quorum(me, me.acks) then me.commit = #me.log end
end
function input.Apply(me) needs(me.applied < me.commit) me.applied = me.applied + 1 end
invariant("election_safety", "at most one server was elected in any term",
          function(a, b) return #(a.elected & b.elected) == 0 end)
reachable("grown", "two changes are applied", function(a) return a.applied == 2 end)
