-- The guard matters only for the way out of a trap, which needs a later term.
protocol("asleep", "a leader can come about")
guard("wake_up", "a server that has restarted runs its timer again")
usual { servers = 1, max_term = 1, max_crashes = 1 }
persistent { term = term, asleep = flag }
volatile { leads = flag }
function input.Timeout(me) needs(not me.leads and not me.asleep) me.term, me.leads = me.term + 1, true end
function crash(me) me.asleep = me.term > term_0 and not guards.wake_up end
reachable("leader", "a server leads", function(a) return a.leads end)
