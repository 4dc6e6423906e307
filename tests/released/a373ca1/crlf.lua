-- An election in a ring: the greatest number that comes round is that of the leader.
--
-- Each node sends its number to the next one. A node passes on what is greater than its own number,
-- and nothing else. So only the greatest number comes back to its node.

protocol("ring", "the greatest number that comes round wins", "Chang and Roberts, 1979")

guard("pass_on_greater_only", "a node passes on only what is greater than its number")
guard("distinct_numbers", "no two nodes have the same number")

volatile { leader = node_or_none }

message "Candidate" { who = node_or_none }
message "Elected" { who = node_or_none }

-- A node is its own number. Without the rule the first node has the number of the second.
local function number(node)
  if guards.distinct_numbers or node ~= all_nodes:first() then return node end
  return after(node)
end

function input.Stand(me)
  needs(me.leader == none)
  send(after(me.id), Candidate { who = number(me.id) })
end

function receive.Candidate(me, m)
  if m.who == number(me.id) then  -- it has come round
    me.leader = me.id
    send(after(me.id), Elected { who = me.id })
  elseif m.who > number(me.id) or not guards.pass_on_greater_only then
    send(after(me.id), Candidate { who = m.who })
  end
end

function receive.Elected(me, m)
  me.leader = m.who
  if m.who ~= me.id then send(after(me.id), Elected { who = m.who }) end
end

invariant("one_leader", "at most one node takes itself for the leader",
          function(a, b) return a.leader ~= a.id or b.leader ~= b.id end)

reachable("some_leader", "somebody is elected", function(a) return a.leader == a.id end)

variant("pass-on-everything", "a node passes on every number",
        { pass_on_greater_only = false, servers = 2 }, "one_leader", 6,
        "Chang and Roberts, 1979: a node throws away lower numbers")
variant("same-number", "the first two nodes have the same number",
        { distinct_numbers = false }, "one_leader", 6,
        "Angluin, Local and Global Properties in Networks of Processors, 1980")
