-- Pre-vote, where a refusal does not tell the term: can everybody be refused for ever?
--
-- A round of questions and answers is one step, so that four servers stay small. For this the disks
-- of all servers are one record, in which whoever asks finds every answer.

protocol("openraft-1796", "whoever stands for election has asked first whether it would win",
         "https://github.com/databendlabs/openraft/issues/1796")

guard("tell_the_term", "whoever refuses says which later term it is in",
      "https://github.com/databendlabs/openraft/pull/1800")

service "disks" {
  terms = by_node(up_to(4)),
  written = set_of_nodes,  -- who has the entry; there is only one
}

volatile { leads_in = term }  -- term_0: it does not lead

local function term_of(number)
  local term = term_0
  for _ = 1, number do term = term + 1 end  -- beyond max_term this is not possible
  return term
end

-- Whoever is asked compares terms and logs, for a pre-vote as for a vote.
local function agrees(disks, voter, asker)
  return disks.terms[voter] <= disks.terms[asker]
         and (disks.written:has(asker) or not disks.written:has(voter))
end

local function adopt(disks, node, other)  -- the term of the other one
  disks.terms = disks.terms:with(node, disks.terms[other])
end

-- Returns the term, and who has agreed in the pre-vote.
local function enter_next_term(me, disks)
  needs(me.leads_in == term_0)
  local voters = nobody
  for voter in each(all_nodes) do
    if agrees(disks, voter, me.id) then voters = voters + voter end
  end
  needs(#voters > servers // 2)
  local number = disks.terms[me.id] + 1
  local term = term_of(number)
  disks.terms = disks.terms:with(me.id, number)
  return term, voters
end

function input.Win(me, disks)
  local term, voters = enter_next_term(me, disks)
  for voter in each(voters) do adopt(disks, voter, me.id) end
  me.leads_in = term
end

function input.Stand(me, disks)  -- its requests for votes are lost,
  enter_next_term(me, disks)
end

function input.GetVote(me, disks, peer)  -- but for this one, which is not enough to win
  needs(disks.terms[me.id] > disks.terms[peer] and agrees(disks, peer, me.id))
  adopt(disks, peer, me.id)
end

function input.LearnTerm(me, disks)  -- from a refusal
  needs(guards.tell_the_term and me.leads_in == term_0)
  for node in each(all_nodes) do
    if disks.terms[node] > disks.terms[me.id] then adopt(disks, me.id, node) end
  end
end

function input.Write(me, disks, peer)  -- the entry reaches one other server
  needs(me.leads_in ~= term_0 and me.leads_in == term_of(disks.terms[me.id]))
  needs(disks.written == nobody or disks.written:has(me.id))
  needs(disks.terms[peer] <= disks.terms[me.id])
  disks.written = disks.written + me.id + peer
  adopt(disks, peer, me.id)
end

function input.GiveUp(me)  -- a leader that hears from no majority
  needs(me.leads_in ~= term_0)
  reset(me)
end

reachable("leader", "some server leads", function(a) return a.leads_in ~= term_0 end)
question("leader_possible", "whatever has happened, a leader can still come about",
         "always possible: leader")
