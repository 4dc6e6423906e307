-- The only step changes a node and a service together.
protocol("lock", "whoever leads is the holder in the record")
service "lock" { holder = node_or_none }
volatile { leads = flag }
function input.Take(me, lock) needs(lock.holder == none) lock.holder = me.id me.leads = true end
invariant("leader_holds", "a leader holds the lock", function(a) return not a.leads or lock.holder == a.id end)
