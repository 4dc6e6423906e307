-- n1 stands for ever, and nobody listens. Elections end only if n2 takes office.
protocol("runaway", "a node whose requests are ignored stands again and again")
setting("who_leads", { "nobody", "n2" }, "whether n2 takes office")
usual { servers = 2, timeouts = "suspect" }
persistent { term = term }
volatile { leads = flag }
message "Ask" { term = term }
function input.Timeout(me)
  needs(me.id == n1)
  me.term = me.term + 1
  broadcast(Ask { term = me.term })
end
function input.TakeOffice(me) needs(me.id == n2 and settings.who_leads == "n2" and not me.leads) me.leads = true end
function receive.Ask(me, m) end
waits_for_silence("Timeout", "leader")
function signal(me) return false end
function heeds(me) return nobody end
reachable("leader", "some node leads", function(a) return a.leads end)
