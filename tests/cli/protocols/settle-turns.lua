-- The leader of a view is known in advance: turn_of repeats every `servers` terms.
protocol("turns", "the nodes take turns")
usual { timeouts = "suspect" }
persistent { view = term }
volatile { leads = flag }
message "View" { view = term }
local function enter(me, view) me.view = view me.leads = turn_of(view) == me.id end
function input.Timeout(me) needs(not me.leads) enter(me, me.view + 1) broadcast(View { view = me.view }) end
function receive.View(me, m) if m.view > me.view then enter(me, m.view) end end
waits_for_silence("Timeout", "leader")
function signal(me) return me.leads and me.view end
function heeds(me) return all_nodes - me.id, me.view end
reachable("leader", "some node leads", function(a) return a.leads end)
