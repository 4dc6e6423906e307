-- Records and lists: members with parts. The part of the prelude after the values.
--
-- Idea: the numbers of the parts stand side by side in a struct, each as a member of its own, which
-- is called "vote.term" or "queue[1]". So the program knows nothing of records, and whatever it does
-- with members, such as renaming servers, it does with parts.

local order_of = setmetatable({}, { __mode = "k" })  -- of the names in a table of the file
function run.in_order(names, fields)
  order_of[fields] = names
  return fields
end

-- What a function makes of braces. A word as a key is the text that it is: `{ leader = 1 }[me.role]`.
local Made = { __metatable = false }  -- it passes for any other table
local function key_in_made(key)
  local meta = type(key) == "table" and getmetatable(key)
  return meta and rawget(meta, "word_of") and show(key) or key
end
Made.__index = function(made, key) return rawget(made, number_of[key] and show(key) or key) end
Made.__newindex = function(made, key, value) rawset(made, key_in_made(key), value) end
Made.__add = function() fail("a table has no +; LIST + element is a longer list, LIST:first(0) an empty one") end
function run.new_table(made)
  for key, value in next, made do
    if key_in_made(key) ~= key then
      made[key] = nil
      rawset(made, show(key), value)
      return run.new_table(made)  -- the loop knows nothing of a key that is new
    end
  end
  return setmetatable(made, Made)
end

local function require_type(name, type)
  if getmetatable(type) == Type then return end
  fail("%s is %s; accepted: flag, term, node_or_none, set_of_nodes, one_of(...), up_to(N), "
       .. "record_of { ... }, list_of(KIND, N), by_node(KIND), log, numbers_by_node", name, kind_of(type))
end

local function shape_of(type)  -- equal for types whose members can be compared
  local texts = {}
  for _, part in ipairs(type.parts) do
    local one = part.type
    texts[#texts + 1] = part.name .. ":" .. one.kind .. ":" .. (rawget(one, "most") or "")
                        .. table.concat(rawget(one, "words") or {}, ",")
  end
  return table.concat(texts, " ")
end

local function add_parts(parts, name, type)
  for _, part in ipairs(type.parts) do
    parts[#parts + 1] = { name = name .. part.name, type = part.type, of_node = part.of_node,
                          per_node = part.per_node }
  end
end

-- A type whose values are known by the numbers of their parts. `write_table` finds those of a table
-- of the file, which may stand for a value.
local compounds = {}
local function new_compound(kind, parts, fill, write_table)
  if #parts > 4096 then fail("%s has %d parts; accepted: 4096", kind, #parts) end
  local shape = kind .. shape_of({ parts = parts })
  if compounds[shape] then return compounds[shape] end
  local Compound, values = new_kind(kind), {}
  local formats = {}  -- of the key by which a value is found: two bytes a part, or eight for a log
  for k, part in ipairs(parts) do formats[k] = part.type.kind == 7 and "j" or "H" end
  local format = table.concat(formats)
  local function value_of_numbers(numbers, place)  -- which begin at this place
    place = place or 1
    local key = string.pack(format, table.unpack(numbers, place, place + #parts - 1))
    if not values[key] then
      values[key] = setmetatable({}, Compound)
      number_of[values[key]] = table.move(numbers, place, place + #parts - 1, 1, {})
    end
    return values[key]
  end
  -- A list of another capacity stands for a value as a table does, if it is short enough.
  local function is_other_list(value)
    local meta = getmetatable(value)
    return Compound.capacity and meta and meta ~= Compound and rawget(meta, "capacity")
  end
  Compound.value_of = function(value)
    local fits = is_other_list(value) and #value <= Compound.capacity
    if kind_of(value) ~= "a table" and not fits then return value end
    local numbers = {}
    write_table(value, numbers)
    return value_of_numbers(numbers)
  end
  fill(Compound, value_of_numbers)
  compounds[shape] = setmetatable({
    kind = 0, parts = parts, depth = Compound.depth,
    read = value_of_numbers,
    write = function(value, numbers, place)
      value = Compound.value_of(value)
      if is_other_list(value) then write_table(value, {}) end  -- it says that the list is too long
      if getmetatable(value) ~= Compound then fail("expected %s, got %s", kind, kind_of(value)) end
      table.move(number_of[value], 1, #parts, place, numbers)
    end,
  }, Type)
  return compounds[shape]
end

-- vote = record_of { node = node_or_none, epoch = term }
function env.record_of(fields)
  local names, places, parts = order_of[fields] or {}, {}, {}
  if kind_of(fields) ~= "a table" or #names == 0 then
    fail("record_of takes members: record_of { NAME = KIND }")
  end
  for _, name in ipairs(names) do
    require_type(name, fields[name])
    places[name] = #parts + 1
    add_parts(parts, "." .. name, fields[name])
  end
  return new_compound("a record of " .. table.concat(names, ", "), parts, function(Record)
    Record.__index = function(record, name)
      if not places[name] then fail_unknown("member of a record", name, names) end
      return fields[name].read(number_of[record], places[name])
    end
    Record.show = function(record)
      local texts = {}
      for k, name in ipairs(names) do texts[k] = name .. " " .. show(record[name]) end
      return "{" .. table.concat(texts, ", ") .. "}"
    end
  end, function(given, numbers)
    for name in pairs(given) do
      if not places[name] then fail_unknown("member of the record", name, names) end
    end
    for _, name in ipairs(names) do
      if given[name] == nil then fail("the record lacks '%s'", name) end
      fields[name].write(given[name], numbers, places[name])
    end
  end)
end

-- heard = by_node(term): a value for each node. When nodes change their names, the parts change their
-- places (`renaming.h`).
function env.by_node(type)
  require_type("the argument of by_node", type)
  local parts, per_node = {}, #type.parts
  for i = 1, host.servers do
    add_parts(parts, "[n" .. i .. "]", type)
    for k = #parts - per_node + 1, #parts do
      if parts[k].of_node then fail("by_node cannot contain another by_node") end
      parts[k].of_node, parts[k].per_node = i, per_node
    end
  end
  local function place_of(node)
    if getmetatable(node) ~= Node or node == nodes[0] then
      fail("expected a node, got %s", node == nodes[0] and "none" or kind_of(node))
    end
    return 1 + (number_of[node] - 1) * per_node
  end
  local function write_all(given, numbers)
    for place = 1, #parts do numbers[place] = 0 end
    for node, value in pairs(given) do type.write(value, numbers, place_of(node)) end
  end
  return new_compound("a value by node", parts, function(Map, value_of_numbers)
    local methods = {
      of = function(map, node) return map[node] end,
      with = function(map, node, value)
        local numbers = table.move(number_of[map], 1, #parts, 1, {})
        type.write(value, numbers, place_of(node))
        return value_of_numbers(numbers)
      end,
    }
    Map.__index = function(map, key)
      if getmetatable(key) == Node then return type.read(number_of[map], place_of(key)) end
      return methods[key] or fail_unknown("member of a value by node", key, { "of", "with", "[NODE]" })
    end
    Map.show = function(map)
      local texts = {}
      for i = 1, host.servers do texts[i] = show(nodes[i]) .. ":" .. show(map[nodes[i]]) end
      return table.concat(texts, " ")
    end
  end, write_all)
end

-- queue = list_of(node_or_none, 3)
function env.list_of(type, most)
  require_type("the first argument of list_of", type)
  if math.type(most) ~= "integer" or most < 1 or most > 255 then
    fail("list_of takes a kind and a maximum length of 1 to 255")
  end
  local parts = {}
  add_parts(parts, ".size", env.up_to(most))
  for k = 1, most do add_parts(parts, "[" .. k .. "]", type) end
  local function place_of(k) return 2 + (k - 1) * #type.parts end
  local function write_list(given, numbers)
    if #given > most then fail_beyond("a list has %d elements; accepted: %d", #given, most) end
    numbers[1] = #given
    for place = 2, #parts do numbers[place] = 0 end
    for k = 1, #given do type.write(given[k], numbers, place_of(k)) end
  end
  return new_compound("a list of at most " .. most, parts, function(List, value_of_numbers)
    List.capacity, List.depth = most, 1 + (rawget(type, "depth") or 0)
    List.__len = function(list) return number_of[list][1] end
    List.__call = function() fail("a loop over a list is: for _, one in ipairs(LIST) do") end
    local function require_list(list)
      if getmetatable(list) ~= List then
        fail("call the methods of a list with a colon: list:after(k)")
      end
    end
    local function elements_of(list, first, last)
      if math.type(first) ~= "integer" or math.type(last) ~= "integer"
         or first < 1 or last > #list or first > last + 1 then
        fail(#list == 0 and "the list has no elements" or "the list has elements 1 to " .. #list)
      end
      return table.move(list, first, last, 1, {})
    end
    local function list_with(elements)
      local numbers = {}
      write_list(elements, numbers)
      return value_of_numbers(numbers)
    end
    -- In a list of lists, `+` appends what has the depth of an element.
    local function is_joined(one)
      local meta = getmetatable(one)
      return meta and rawget(meta, "depth") == List.depth
    end
    List.__add = function(list, one)
      if getmetatable(list) ~= List then fail("write list + element, in this order") end
      if one == nil then fail("a list cannot contain nil") end
      local elements = elements_of(list, 1, #list)
      local more = is_joined(one) and one or { one }
      return list_with(table.move(more, 1, #more, #list + 1, elements))
    end
    local methods = {
      first = function(list, k)
        require_list(list)
        return list_with(elements_of(list, 1, k))
      end,
      after = function(list, k)
        require_list(list)
        return list_with(elements_of(list, math.type(k) == "integer" and k + 1 or k, #list))
      end,
      with = function(list, k, one)
        require_list(list)
        elements_of(list, k, k)
        if one == nil then fail("a list cannot contain nil; accepted: list:without(k)") end
        local elements = elements_of(list, 1, #list)
        elements[k] = one
        return list_with(elements)
      end,
      without = function(list, k)
        require_list(list)
        elements_of(list, k, k)
        local elements = elements_of(list, 1, #list)
        table.remove(elements, k)
        return list_with(elements)
      end,
    }
    List.__index = function(list, key)
      if math.type(key) == "integer" then
        if key < 1 then fail("the elements of a list are numbered from 1") end
        if key > #list then return nil end
        return type.read(number_of[list], place_of(key))
      end
      return methods[key] or fail_unknown("member of a list", key, { "first", "after", "with", "without" })
    end
    List.show = function(list)
      local texts = {}
      for k = 1, #list do texts[k] = show(list[k]) end
      return #texts == 0 and "nothing" or table.concat(texts, " ")
    end
  end, write_list)
end
