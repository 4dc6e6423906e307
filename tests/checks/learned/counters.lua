protocol("counters", "one counter for each peer, and three events in the whole run")
usual { servers = 4, network = "at-most-once" }
volatile { missed = by_node(up_to(15)) }
service "budget" { used = up_to(3) }
function input.Miss(me, budget, peer)
  needs(budget.used < 3 and me.missed[peer] < 15)
  budget.used = budget.used + 1
  me.missed = me.missed:with(peer, me.missed[peer] + 1)
end
invariant("few", "no counter passes 3", function(a, b) return a.missed[b.id] <= 3 end)
