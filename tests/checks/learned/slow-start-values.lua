protocol("values", "no two servers commit different values at one place")
usual { network = "fifo", max_queue = 1 }
local item = record_of { term = term, value = one_of("x", "y") }
persistent { term = term, voted_for = node_or_none, log = list_of(item, 2) }
volatile { role = one_of("follower", "candidate", "leader"), votes = set_of_nodes, commit = up_to(2),
           next = by_node(up_to(3)), match = by_node(up_to(2)) }
message "RequestVote" { term = term, last_term = term, size = up_to(2) }
message "Vote" { term = term, granted = flag }
message "Append" { term = term, prev = up_to(2), prev_term = term, entries = list_of(item, 2), commit = up_to(2) }
message "Appended" { term = term, ok = flag, size = up_to(2) }
local function term_at(me, k) if k == 0 then return term_0 end return me.log[k].term end
local function follow(me, t)
  if t > me.term then me.voted_for = none end
  me.term, me.role, me.votes = t, "follower", nobody
  for n in each(all_nodes) do me.next, me.match = me.next:with(n, 0), me.match:with(n, 0) end
end
function input.Timeout(me)
  needs(me.role ~= "leader")
  me.term = me.term + 1
  me.role, me.voted_for, me.votes = "candidate", me.id, { me.id }
  broadcast(RequestVote { term = me.term, last_term = term_at(me, #me.log), size = #me.log })
end
function receive.RequestVote(me, m)
  if m.term > me.term then follow(me, m.term) end
  local last = term_at(me, #me.log)
  local grants = m.term == me.term and (me.voted_for == none or me.voted_for == m.from)
                 and (m.last_term > last or m.last_term == last and m.size >= #me.log)
  if grants then me.voted_for = m.from end
  send(m.from, Vote { term = me.term, granted = grants })
end
function receive.Vote(me, m)
  if m.term > me.term then follow(me, m.term) end
  if me.role ~= "candidate" or m.term ~= me.term or not m.granted then return end
  me.votes = me.votes + m.from
  if #me.votes > servers // 2 then
    me.role, me.votes = "leader", nobody
    for n in each(all_nodes - me.id) do me.next = me.next:with(n, #me.log + 1) end
  end
end
local function write(me, v) needs(me.role == "leader" and #me.log < 2) me.log = me.log + { term = me.term, value = v } end
function input.WriteX(me) write(me, "x") end
function input.WriteY(me) write(me, "y") end
function input.Send(me, peer)
  needs(me.role == "leader" and peer ~= me.id)
  local prev = me.next[peer] - 1
  send(peer, Append { term = me.term, prev = prev, prev_term = term_at(me, prev),
                      entries = me.log:first(min(prev + 1, #me.log)):after(prev), commit = me.commit })
end
function receive.Append(me, m)
  if m.term >= me.term then follow(me, m.term) end
  if m.term < me.term or m.prev > #me.log or term_at(me, m.prev) ~= m.prev_term then
    send(m.from, Appended { term = me.term, ok = false, size = 0 })
    return
  end
  if #m.entries == 1 and (#me.log == m.prev or me.log[m.prev + 1].term ~= m.entries[1].term) then
    me.log = me.log:first(m.prev) + m.entries[1]
  end
  me.commit = max(me.commit, min(m.commit, m.prev + #m.entries))
  send(m.from, Appended { term = me.term, ok = true, size = m.prev + #m.entries })
end
function receive.Appended(me, m)
  if m.term > me.term then follow(me, m.term) end
  if me.role ~= "leader" or m.term ~= me.term then return end
  if m.size > #me.log then return end
  if not m.ok then me.next = me.next:with(m.from, max(1, me.next[m.from] - 1)) return end
  me.match, me.next = me.match:with(m.from, m.size), me.next:with(m.from, m.size + 1)
  local holders = count(all_nodes - me.id, function(n) return me.match[n] >= m.size end)
  if holders >= servers // 2 and m.size > me.commit and term_at(me, m.size) == me.term then me.commit = m.size end
end
invariant("agreement", "committed values agree", function(a, b)
  local k = min(a.commit, b.commit)
  return a.log:first(k) == b.log:first(k) end)
reachable("committed", "something is committed", function(a) return a.commit > 0 end)
