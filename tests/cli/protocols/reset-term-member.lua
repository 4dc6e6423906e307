-- The member `since` goes back to term 0.
protocol("reset", "a second term is kept only while it is needed")
persistent { term = term }
volatile { leads = flag, since = term }
function input.Lead(me) needs(not me.leads) me.term = me.term + 1 me.leads, me.since = true, me.term end
function input.Next(me) needs(me.leads) me.term = me.term + 1 me.leads, me.since = false, term_0 end
reachable("leader", "some node leads", function(a) return a.leads end)
