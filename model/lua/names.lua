-- Whether the answer of a property could depend on how the nodes are numbered: a part of the
-- prelude.
--
-- Idea: what a function does with nodes is nearly always the same under all names: it compares
-- them, asks sets for them, and reads their members. So its answer is the same too, and a search
-- need not ask it again under all names, which are 120 for 5 nodes. Little tells names apart: a name
-- itself (n1), the order of nodes, and a loop that goes by it. All of these note it in
-- `run.tells_names`.

-- Whether a value that the file keeps is a node, or may have one in it.
local function has_node(value)
  local meta = getmetatable(value)
  if meta == Draft then return true end
  if number_of[value] == nil or meta == Term or meta == Terms or rawget(meta, "words") then
    return false
  end
  return value ~= env.none and value ~= env.nobody and value ~= env.all_nodes
end

local named = {}  -- what n1, n2, ... are
for i = 1, math.max(host.servers, host.named) do named[nodes[i]] = true end

for _, name in ipairs({ "after", "before", "turn_of", "pairs" }) do
  local f = env[name]
  env[name] = function(one)
    run.tells_names = true
    return f(one)
  end
end
for _, name in ipairs({ "__lt", "__le" }) do
  local f = Node[name]
  Node[name] = function(a, b)
    run.tells_names = true
    return f(a, b)
  end
end
local each = env.each
function env.each(set)
  if getmetatable(set) == Nodes then run.tells_names = true end
  return each(set)
end

-- Whether a function could keep what it is shown: only in a table that another function has made.
local function can_keep(f, seen)
  if seen[f] or debug.getinfo(f, "S").source ~= "=f" then return false end
  seen[f] = true
  for k = 1, 255 do
    local name, kept = debug.getupvalue(f, k)
    if not name then return false end
    if type(kept) == "table" and name ~= "_ENV" and not getmetatable(kept) then return true end
    if type(kept) == "function" and can_keep(kept, seen) then return true end
  end
  return true
end

-- Those of a list, or of a set, that fulfil a condition. Their number is the same in any order.
function env.count(list, condition)
  if type(condition) ~= "function" then fail("count takes a list or a set, and a function") end
  if can_keep(condition, {}) then run.tells_names = true end
  local size = 0
  local function look(one)
    if run.check(condition(one)) then size = size + 1 end
  end
  if getmetatable(list) == Nodes then
    for one in each(list) do look(one) end
  else
    local meta = type(list) == "table" and getmetatable(list)
    for _, one in env.ipairs(meta and meta.contents or list) do look(one) end
  end
  return size
end

-- The list `others` of a property, which is in the order of the names.
local function new_others(list)
  return setmetatable({}, {
    kind = "a table",
    contents = list,
    __len = function() return #list end,
    __index = function(_, k)
      run.tells_names = true
      return list[k]
    end,
    __newindex = function() fail("a property cannot change anything") end,
  })
end
