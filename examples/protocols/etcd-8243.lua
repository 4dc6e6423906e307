-- Pre-vote, where a server that is behind never learns the term: can two of three elect nobody?
--
-- A server misses two elections. It comes back just as the leader crashes. Now the other follower
-- drops all that it says, since its term is old: its questions, and its answers too. And a question
-- about a later term changes nobody's own.

protocol("etcd-8243", "at most one server leads in each term",
         "https://github.com/etcd-io/etcd/issues/8243")

guard("answer_in_asked_term", "a yes to a pre-vote carries the term that was asked about",
      "https://github.com/etcd-io/etcd/pull/8288")
guard("refuse_old_terms", "a pre-vote of an old term is refused with the later one, not dropped",
      "https://github.com/etcd-io/etcd/pull/8288")

persistent { term = term, voted_for = node_or_none }
volatile { role = one_of("follower", "asking", "candidate", "leader"), supporters = set_of_nodes }
history("elected")

message "Ask" { term = term }  -- may I have the term after this one?
message "Yes" { term = term }
message "No" { term = term }
message "Request" { term = term }
message "Vote" { term = term }

local function become(me, role)
  me.role = role
  me.supporters = (role == "asking" or role == "candidate") and { me.id } or nobody
end

local function follow(me, term)
  me.term = term
  me.voted_for = none
  become(me, "follower")
end

local function has_majority_with(me, other)
  me.supporters = me.supporters + other
  return #me.supporters > servers // 2
end

function input.Timeout(me)
  needs(me.role ~= "leader")
  become(me, "asking")
  broadcast(Ask { term = me.term })
end

function receive.Ask(me, m)
  if m.term >= me.term then
    send(m.from, Yes { term = guards.answer_in_asked_term and m.term or me.term })
  elseif guards.refuse_old_terms or m.term + 1 == me.term then
    send(m.from, No { term = me.term })
  end
end

function receive.Yes(me, m)
  if me.role ~= "asking" or m.term ~= me.term then return end
  if has_majority_with(me, m.from) then
    me.term = me.term + 1
    me.voted_for = me.id
    become(me, "candidate")
    broadcast(Request { term = me.term })
  end
end

function receive.No(me, m)
  if m.term > me.term then follow(me, m.term) end
end

function receive.Request(me, m)
  if m.term > me.term then follow(me, m.term) end
  if m.term == me.term and (me.voted_for == none or me.voted_for == m.from) then
    me.voted_for = m.from
    send(m.from, Vote { term = me.term })
  end
end

function receive.Vote(me, m)
  if me.role == "candidate" and m.term == me.term and has_majority_with(me, m.from) then
    become(me, "leader")
    record(me.term)
  end
end

invariant("one_leader", "over the whole history, at most one server was elected in any term",
          function(a, b) return #(a.elected & b.elected) == 0 end)

reachable("leader", "some server leads", function(a) return a.role == "leader" end)

question("leader_possible", "whatever has happened, a leader can still come about",
         "always possible: leader")
question("leader_possible_now", "while a majority is up, a leader can come about without repairs",
         "possible without repairs: leader")
