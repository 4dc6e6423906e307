-- Logs, and numbers by node: the part of the prelude after the values.

-- The entries of a log, six bits each: the term, and who wrote it. A log is never changed; `+` makes
-- a longer one.
local Entry, entry_of = new_numbered("an entry")
Entry.__index = function(entry, key)
  if key == "term" then return terms[number_of[entry] >> 3] end
  if key == "writer" then return nodes[number_of[entry] & 7] end
  fail_unknown("member of an entry", key, { "term", "writer" })
end
Entry.show = function(entry) return show(entry.term) .. ":" .. show(entry.writer) end
function env.entry(term, writer)
  if getmetatable(term) ~= Term or getmetatable(writer) ~= Node or writer == nodes[0] then
    fail("entry takes a term and a node")
  end
  return entry_of(kept_term(number_of[term]) << 3 | number_of[writer])
end

local Log, log_of = new_numbered("a log")
local longest = 3  -- the room of the longest log that the file declares
Log.__len = function(log)
  local size, mask = 0, number_of[log]
  while mask ~= 0 do size, mask = size + 1, mask >> 6 end
  return size
end
Log.__add = function(log, entry)
  if getmetatable(entry) ~= Entry then fail("expected an entry, got %s", kind_of(entry)) end
  if #log >= longest then
    fail("a log has at most %d entries; accepted for more: log(N), up to log(10)", longest)
  end
  return log_of(number_of[log] | number_of[entry] << 6 * #log)
end
local function require_place(k, log)
  if math.type(k) ~= "integer" or k < 0 or k > #log then
    fail("the log has entries 1 to %d, not %s", #log, tostring(k))
  end
end
local log_methods = {
  first = function(log, k)  -- its first k entries
    require_place(k, log)
    return log_of(number_of[log] & (1 << 6 * k) - 1)
  end,
  after = function(log, k)  -- those after the first k
    require_place(k, log)
    return log_of(number_of[log] >> 6 * k)
  end,
  last_term = function(log) return #log == 0 and terms[0] or log[#log].term end,
}
Log.__index = function(log, key)
  if math.type(key) == "integer" then
    if key < 1 then fail("the entries of a log are numbered from 1") end
    local code = number_of[log] >> 6 * (key - 1) & 63
    return code ~= 0 and entry_of(code) or nil
  end
  return log_methods[key] or fail_unknown("member of a log", key, { "first", "after", "last_term" })
end
Log.show = function(log)
  local texts = {}
  for k = 1, #log do texts[k] = show(log[k]) end
  return #texts == 0 and "nothing" or table.concat(texts, " ")
end
local log_number = writer(Log, "a log")
local function new_log(room)
  if math.type(room) ~= "integer" or room < 1 or room > 10 then
    fail("log takes a number of entries from 1 to 10; accepted for more: list_of(KIND, N)")
  end
  if not run.is_finished then longest = math.max(longest, room) end
  return new_type(7, log_of, function(value)
    local number = log_number(value)
    if number >> 6 * room ~= 0 then
      fail("a log has %d entries; accepted here: %d", #value, room)
    end
    return number
  end, { most = room })
end
env.log = new_log(3)
rawset(env.log, "sized", new_log)
env.no_entries = log_of(0)

-- A number from 0 to 3 for each node, two bits each. A built-in protocol may show larger numbers,
-- whose high bits stand 14 places further (`Counts` in `model/kit/fields.h`).
local Numbers, numbers_of = new_numbered("numbers by node")
local function shift_for(node)
  if getmetatable(node) ~= Node or node == nodes[0] then
    fail("numbers_by_node needs a node as its key")
  end
  return 2 * (number_of[node] - 1)
end
local number_methods = {
  of = function(numbers, node)
    local own = number_of[numbers] >> shift_for(node)
    return own & 3 | own >> 12 & 12
  end,
  with = function(numbers, node, n)
    if math.type(n) ~= "integer" or n < 0 or n > 3 then
      fail("a number in numbers_by_node must be 0 to 3; accepted for more: numbers_by_node(N)")
    end
    local shift = shift_for(node)
    return numbers_of(number_of[numbers] & ~(0xc003 << shift) | n << shift)
  end,
}
Numbers.__index = function(_, key)
  return number_methods[key] or fail_unknown("member of numbers by node", key, { "of", "with" })
end
Numbers.show = function(numbers)
  local texts = {}
  for i = 1, host.servers do
    local n = numbers:of(nodes[i])
    if n > 0 then texts[#texts + 1] = show(nodes[i]) .. ":" .. n end
  end
  return #texts == 0 and "nothing" or table.concat(texts, " ")
end
env.numbers_by_node = new_type(8, numbers_of, writer(Numbers, "numbers by node"), {
  most = 3, sized = function(most) return env.by_node(env.up_to(most)) end })
