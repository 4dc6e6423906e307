-- A Raft whose servers forget whom they have voted for, so a term gets two leaders.

protocol("vote-for-all", "at most one server is elected in each term")

persistent { term = term, voted_for = node_or_none }
volatile { role = one_of("follower", "candidate", "leader"), votes = set_of_nodes }
history("elected")

message "RequestVote" { term = term }
message "Vote" { term = term, granted = flag }

local function follow(me, term)
  me.term = term
  me.role = "follower"
  me.voted_for = none
  me.votes = nobody
end

function input.Timeout(me)
  needs(me.role ~= "leader")
  me.term = me.term + 1
  me.role = "candidate"
  me.voted_for = me.id
  me.votes = { me.id }
  broadcast(RequestVote { term = me.term })
end

function receive.RequestVote(me, m)
  if m.term > me.term then follow(me, m.term) end
  local grants = m.term == me.term and me.role ~= "leader"
  if grants then me.voted_for = m.from end
  send(m.from, Vote { term = me.term, granted = grants })
end

function receive.Vote(me, m)
  if m.term > me.term then follow(me, m.term) end
  if me.role == "candidate" and m.term == me.term and m.granted then
    me.votes = me.votes + m.from
    if #me.votes > servers // 2 then
      me.role = "leader"
      record(me.term)
    end
  end
end

invariant("election_safety", "over the whole history, at most one server was elected in any term",
          function(a, b) return #(a.elected & b.elected) == 0 end)
reachable("leader_elected", "some state has a leader", function(a) return a.role == "leader" end)
