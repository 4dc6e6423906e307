-- Raft with changes of its members: chapter 4 of the dissertation.
--
-- Every entry of a log is a configuration, and a no-op repeats the one before it. A leader sends
-- its whole log, so that no question of nextIndex comes up.

protocol("raft-members", "while members change, a term has one leader and committed entries stay",
         "Ongaro, Consensus: Bridging Theory and Practice, 2014, chapter 4")

-- The operator's plan. Each digit is a server: 124 is n1, n2 and n4.
setting("voters", 123, 7654321, "the voters at first, one digit each")
setting("learners", 0, 7654321, "the learners at first; all other servers are not members")
setting("new_voters", 1, 7654321, "the voters that the operator wants")
setting("new_learners", 0, 7654321, "the learners that the operator wants")
setting("changes", { "single", "joint" }, "one server at a time (4.1), or joint consensus (4.3)")
setting("takes_effect", { "appended", "applied" }, "when a server begins to use a configuration")
setting("begins_with", { "leader", "followers" }, "whether the first voter leads term 1 already")
setting("max_entries", 3, 4, "entries after the first configuration, at most")
setting("candidates", 1234567, 7654321, "the servers that ever stand; fewer keep a search small")
setting("sticky_votes", { "false", "true" }, "whoever hears a leader ignores requests for votes")

guard("own_entry_first", "a leader commits an entry of its own term before it changes the members")
guard("apply_before_standing", "a server applies all committed changes before it stands")
guard("both_majorities", "a joint configuration elects with a majority of each part", "section 4.3")
guard("only_voters_count", "a learner neither stands nor counts for a majority", "section 4.2.1")
guard("old_voter_counts_itself", "a voter that is only in C_old counts itself", "section 4.3")
guard("anybody_votes", "a server votes without consulting its configuration", "section 4.1")
guard("inform_removed", "a removed server still receives the log, and so learns of its removal")

-- ---- what a server knows

local index = up_to(5)
local entries = list_of(record_of {
  term = term,
  voters = set_of_nodes,
  old = set_of_nodes,       -- in a joint configuration, the voters of C_old; otherwise nobody
  learners = set_of_nodes,  -- they receive the log and have no vote
}, 5)

persistent { term = term, voted_for = node_or_none, log = entries, commit = index, applied = index }
volatile {
  role = one_of("follower", "candidate", "leader"),
  leader = node_or_none,      -- whom it follows in its term; only `heeds` needs it
  supporters = set_of_nodes,  -- who voted for this candidate, or has this leader's whole log
}
history("elected")

message "RequestVote" { term = term, last_term = term, size = index }
message "Vote" { term = term }
message "Append" { term = term, log = entries, commit = index }
message "Appended" { term = term, size = index }

-- ---- configurations

-- A default names as many servers as there are.
local function named(key, default)
  local set, number, found, places = nobody, 0, 0, { 1, 10, 100, 1000, 10000, 100000, 1000000 }
  for node in each(all_nodes) do
    number = number + 1
    for _, place in ipairs(places) do
      if settings[key] // place % 10 == number then set, found = set + node, found + 1 end
    end
  end
  if found < #places and settings[key] >= places[found + 1] and settings[key] ~= default then
    refuse(key .. " is " .. settings[key] .. ", and servers is " .. servers
           .. "; accepted: digits from 1 to " .. servers)
  end
  return set
end
local first = { voters = named("voters", 123), learners = named("learners", 0) }
local goal = { voters = named("new_voters", 1), learners = named("new_learners", 0) }
local unknown = { voters = nobody, old = nobody, learners = nobody }
local candidates = named("candidates", 1234567)

local function voters(config) return config.voters + config.old end
local function last_term(me) return me.log[#me.log].term end
local function config_at(me, k) return k > 0 and me.log[k] or unknown end

-- Section 4.1: a server uses the latest configuration in its log, committed or not. etcd waits.
local function in_force(me) return settings.takes_effect == "applied" and me.applied or #me.log end
local function config_of(me) return config_at(me, in_force(me)) end

local function is_quorum(config, set)
  local extra = guards.only_voters_count and nobody or config.learners
  local function is_majority(part) return #(set & (part + extra)) > #part // 2 end
  return is_majority(config.voters) and (config.old == nobody or is_majority(config.old))
end

initially(function(me)
  if not (first.voters + first.learners):has(me.id) then return end  -- its log stays empty: 4.4
  if settings.begins_with == "leader" then me.term = term_0 + 1 end
  if me.term > term_0 and me.id == first.voters:first() then me.role = "leader" end
  me.log = { { term = me.term, voters = first.voters, old = nobody, learners = first.learners } }
  me.commit, me.applied = 1, 1
end)

-- ---- elections

local function follow(me, term)
  if term > me.term then me.voted_for = none end
  me.term, me.role, me.leader, me.supporters = term, "follower", none, nobody
end

local function replicate(me)
  local members, oldest = nobody, guards.inform_removed and 1 or in_force(me)
  for k = oldest, in_force(me) do members = members + voters(me.log[k]) + me.log[k].learners end
  for node in each(members - me.id) do
    send(node, Append { term = me.term, log = me.log, commit = me.commit })
  end
end

local function lead_with_quorum(me)
  local config = config_of(me)
  local union = { voters = voters(config), old = nobody, learners = config.learners }
  if not is_quorum(guards.both_majorities and config or union, me.supporters) then return end
  me.role, me.supporters = "leader", nobody
  record(me.term)
  replicate(me)
end

-- Section 4.2.2: until its removal is committed, a server may be the only one that can win.
local function may_stand(me)
  local config, committed = config_of(me), config_at(me, min(me.commit, in_force(me)))
  local extra = guards.only_voters_count and nobody or config.learners
  return (candidates & (voters(config) + voters(committed) + extra)):has(me.id)
end

function input.Timeout(me)
  needs(me.role ~= "leader" and may_stand(me))
  needs(in_force(me) >= me.commit or not guards.apply_before_standing)
  local config = config_of(me)
  follow(me, me.term + 1)
  me.role, me.voted_for = "candidate", me.id
  if guards.old_voter_counts_itself or config.voters:has(me.id) then me.supporters = { me.id } end
  for node in each(voters(config) - me.id) do
    send(node, RequestVote { term = me.term, last_term = last_term(me), size = #me.log })
  end
  lead_with_quorum(me)
end

local function is_up_to_date(last, size, me)
  return #me.log == 0 or last > last_term(me) or last == last_term(me) and size >= #me.log
end

function receive.RequestVote(me, m, hears)
  if settings.sticky_votes == "true" and (hears or me.role == "leader") then return end  -- 4.2.3
  if not guards.anybody_votes and not voters(config_of(me)):has(me.id) then return end
  if m.term > me.term then follow(me, m.term) end
  local is_free = me.voted_for == none or me.voted_for == m.from
  if m.term == me.term and is_free and is_up_to_date(m.last_term, m.size, me) then
    me.voted_for = m.from
    send(m.from, Vote { term = me.term })
  end
end

function receive.Vote(me, m)
  if me.role ~= "candidate" or m.term ~= me.term then return end
  me.supporters = me.supporters + m.from
  lead_with_quorum(me)
end

-- ---- replication

-- A leader tells every change of its state at once. Section 4.2.2: if it is not a voter, it leads
-- without counting itself until that configuration is committed.
local function announce(me)
  replicate(me)
  if in_force(me) <= me.commit and not voters(config_of(me)):has(me.id) then follow(me, me.term) end
end

local function commit_with_quorum(me)
  if is_quorum(config_of(me), me.supporters) then me.commit, me.supporters = #me.log, nobody end
end

function input.Heartbeat(me)
  needs(me.role == "leader")
  replicate(me)
end

function receive.Append(me, m)  -- from any leader, in its configuration or not: section 4.1
  if m.term < me.term then return send(m.from, Appended { term = me.term, size = 0 }) end
  follow(me, m.term)
  if not guards.inform_removed then me.leader = m.from end
  if #m.log > #me.log or me.log:first(#m.log) ~= m.log then me.log = m.log end
  me.commit = min(max(me.commit, m.commit), #me.log)  -- only a bug takes committed entries away
  me.applied = min(me.applied, me.commit)
  if m.commit < #m.log then send(m.from, Appended { term = me.term, size = #m.log }) end
end

function receive.Appended(me, m)
  if m.term > me.term then follow(me, m.term) end
  if me.role ~= "leader" or m.term ~= me.term or m.size ~= #me.log then return end
  if me.commit == #me.log or last_term(me) ~= me.term then return end  -- section 3.6.2
  me.supporters = me.supporters + m.from
  commit_with_quorum(me)
  if me.commit == #me.log then announce(me) end
end

function input.Apply(me)
  needs(in_force(me) < me.commit)
  me.applied = me.applied + 1
  if me.role == "leader" then announce(me) end
end

-- ---- changes

local function append(me, new, old, learners)
  needs(#me.log <= settings.max_entries)
  me.log = me.log + { term = me.term, voters = new, old = old, learners = learners }
  me.supporters = { me.id }
  commit_with_quorum(me)
  announce(me)
end

function input.NoOp(me)
  needs(me.role == "leader" and last_term(me) ~= me.term)
  local last = me.log[#me.log]
  append(me, last.voters, last.old, last.learners)
end

-- A leader begins a change only when the previous one is complete. Returns its configuration.
local function ready(me)
  needs(me.role == "leader" and me.commit == #me.log and in_force(me) == #me.log)
  needs(last_term(me) == me.term or not guards.own_entry_first)
  return config_of(me)
end

function input.ChangeOne(me, peer)  -- section 4.1: it adds, promotes, demotes or removes `peer`
  needs(settings.changes == "single")
  local config = ready(me)
  local new = (config.voters - peer) + (goal.voters & (nobody + peer))
  local learners = (config.learners - peer) + (goal.learners & (nobody + peer))
  needs(new ~= nobody and (new ~= config.voters or learners ~= config.learners))
  append(me, new, nobody, learners)
end

function input.EnterJoint(me)  -- section 4.3: C_old,new
  needs(settings.changes == "joint")
  local config = ready(me)
  needs(config.voters ~= goal.voters or config.learners ~= goal.learners)
  append(me, goal.voters, config.voters, goal.learners)
end

function input.LeaveJoint(me)  -- C_new
  local config = ready(me)
  needs(config.old ~= nobody)
  append(me, config.voters, nobody, config.learners)
end

-- ---- what questions about progress rest on

-- A server waits while a leader reaches it. A leader that does not inform removed servers leaves
-- some out, so a server then relies only on the leader that has sent it the log in its term.
waits_for_silence("Timeout", "leader")
function signal(me) return me.role == "leader" and me.term end
function heeds(me)
  if guards.inform_removed then return all_nodes - me.id, me.term end
  return me.leader == none and nobody or nobody + me.leader, me.term
end

for _, request in ipairs({ "NoOp", "ChangeOne", "EnterJoint" }) do no_help(request) end

local function with(a, list, condition)  -- the set of `a` and the listed nodes that fit
  local set = nobody + a.id
  for _, b in ipairs(list) do set = set + (condition(b) and b.id or nobody) end
  return set
end

-- A leader is due if the server with the newest log reaches a quorum of its own configuration.
electable(function(a, company)
  if not may_stand(a) then return false end
  local set = with(a, company, function(b) return is_up_to_date(last_term(a), #a.log, b) end)
  return #set > #company and is_quorum(config_at(a, max(in_force(a), a.commit)), set)
end)

-- ---- what must hold

invariant("election_safety", "over the whole history, at most one server was elected in any term",
          function(a, b) return #(a.elected & b.elected) == 0 end, "Figure 3.2")

invariant("leader_completeness", "a leader has what was committed before its term", function(a, b)
  if a.role ~= "leader" or b.term > a.term then return true end
  for k = 1, b.commit do
    if a.log[k] ~= b.log[k] then return false end
  end
  return true
end, "Figure 3.2")

reachable("leader_followed", "a quorum of its own configuration is in a leader's term",
          function(a, others)
            local set = with(a, others, function(b) return b.up and b.term == a.term end)
            return a.role == "leader" and is_quorum(config_of(a), set)
          end)
reachable("changed", "a change of the voters is committed",
          function(a) return a.commit > 1 and a.log[a.commit].voters ~= first.voters end)

question("leader_possible", "whatever has happened, a leader can still come about",
         "always possible: leader_followed")
question("leader_stays", "once failures stop, a leader stays", "settles: leader_followed")

-- ---- reported bugs, each followed by its repair

variant("early-change", "a new leader changes the members before it has committed anything",
        { own_entry_first = false, servers = 4, voters = 1234, new_voters = 12, max_term = 3,
          candidates = 12, max_entries = 1 },
        "leader_completeness", 13, "https://groups.google.com/g/raft-dev/c/t4xj6dJTP6E")
variant("early-change-repaired", "a new leader commits a no-op first",
        { servers = 4, voters = 1234, new_voters = 12, max_term = 3, candidates = 12,
          max_entries = 2 })

variant("stand-unapplied", "a server stands with a configuration that is two changes old",
        { apply_before_standing = false, takes_effect = "applied", max_crashes = 1,
          max_entries = 2 }, "election_safety", 14, "https://github.com/etcd-io/etcd/issues/11284")
variant("stand-unapplied-repaired", "a server applies what is committed before it stands",
        { takes_effect = "applied", max_crashes = 1, max_entries = 2 })

variant("union-quorum", "a candidate needs one majority of both parts together",
        { both_majorities = false, servers = 5, new_voters = 145, changes = "joint",
          max_entries = 1 }, "election_safety", 10, "https://github.com/microsoft/CCF/issues/3948")
variant("union-quorum-repaired", "a candidate needs a majority of each part",
        { servers = 5, new_voters = 145, changes = "joint", max_entries = 1 })

variant("learner-counts", "a learner stands, and counts its own vote",
        { only_voters_count = false, servers = 4, learners = 4, new_voters = 1234,
          max_entries = 1 }, "election_safety", 6, "https://github.com/eBay/NuRaft/issues/553")
variant("learner-counts-repaired", "a learner waits for its promotion",
        { servers = 4, learners = 4, new_voters = 1234, max_entries = 1 })

variant("no-vote-for-itself", "a voter that is to become a learner does not vote for itself",
        { old_voter_counts_itself = false, servers = 2, voters = 1, new_voters = 2,
          new_learners = 1, changes = "joint", max_crashes = 1, max_entries = 2 },
        "leader_possible", 2, "https://github.com/scylladb/scylladb/issues/10618")
variant("no-vote-for-itself-repaired", "a voter votes for itself while C_old counts",
        { servers = 2, voters = 1, new_voters = 2, new_learners = 1, changes = "joint",
          max_crashes = 1, max_entries = 2 }, "leader_possible", "holds")

variant("newcomer-refuses", "a new voter refuses to vote until it knows that it is one",
        { anybody_votes = false, servers = 2, voters = 1, new_voters = 12, changes = "joint",
          max_crashes = 1, max_entries = 2 },
        "leader_possible", 2, "https://github.com/camunda/camunda/issues/57388")
variant("newcomer-refuses-repaired", "a server votes whatever its configuration says",
        { servers = 2, voters = 1, new_voters = 12, changes = "joint", max_crashes = 1,
          max_entries = 2 }, "leader_possible", "holds")

variant("removed-disturbs", "a removed server never learns of it, and stands again and again",
        { inform_removed = false, new_voters = 12, max_entries = 1 },
        "leader_stays", 21, "https://github.com/apache/kafka/pull/17352")
variant("removed-disturbs-repaired", "a removed server learns of its removal",
        { new_voters = 12, max_entries = 1, max_crashes = 1 }, "leader_stays", "holds")
