-- Terms rise for ever, and no rule makes a leader.
protocol("never", "nobody ever leads")
persistent { term = term }
volatile { leads = flag }
function input.Timeout(me) me.term = me.term + 1 end
reachable("leader", "some node leads", function(a) return a.leads end)
