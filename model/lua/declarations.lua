-- What a protocol file says of its protocol, and what its functions may use: the second part of the
-- prelude.

-- `named` tells, by name, where the numbers of a member begin among those of its struct, and its type.
local said = { guards = {}, settings = {}, node = { named = {} }, message = { named = {} },
               types = {}, inputs = {}, steps = {},
               services = {}, properties = {}, questions = {}, begun = {}, variants = {},
               name = "", sentence = "", source = "" }
run.said = said
local function is_text(value, what)
  if type(value) ~= "string" or value == "" then fail("%s must be a non-empty string", what) end
  return value
end
local function new_name(list, name, what)
  is_text(name, "the name of " .. what)
  if not string.match(name, "^[%a][%w_]*$") then
    fail("'%s' is not a valid name for %s", name, what)
  end
  for _, one in ipairs(list) do
    if (one.member or one.name) == name then fail("'%s' is already %s", name, what) end
  end
  return name
end

-- The line of the file that calls the function which asks this.
local function line_here() return debug.getinfo(3, "l").currentline end

function env.protocol(name, sentence, source)
  if said.name ~= "" then fail("the protocol is already named '%s'", said.name) end
  if not string.match(is_text(name, "the name"), "^[%w-]+$") then
    fail("'%s' is not a valid name; accepted: letters, digits and -", name)
  end
  said.name, said.sentence = name, is_text(sentence, "the sentence")
  said.source, said.line = source or "", line_here()
end

-- What is chosen. Before functions run, a word is the text that it is: tables of the file are as Lua
-- has them then, and know no words as keys.
local function chosen(value)
  if run.is_finished or number_of[value] == nil then return value end
  return show(value)
end
local is_on, values = {}, {}
env.guards = setmetatable({}, {
  __index = function(_, key)
    if is_on[key] == nil then fail_unknown("guard", key, names_of(said.guards)) end
    return chosen(is_on[key])
  end,
  __newindex = function() fail("declare a guard with guard(NAME, SENTENCE)") end,
})
env.settings = setmetatable({}, {
  __index = function(_, key)
    if values[key] == nil then fail_unknown("setting", key, names_of(said.settings)) end
    return chosen(values[key])
  end,
  __newindex = function() fail("declare a setting with setting(NAME, USUAL, MOST, SENTENCE)") end,
})
-- One of some words, of which the first is usual. Returns the one that is set.
local function add_choice(one, words, sentence)
  require_words(one.name, words)
  one.words, one.usual, one.least, one.most = words, 0, 0, #words - 1
  one.sentence = is_text(sentence, "the sentence")
  said.settings[#said.settings + 1] = one
  return new_choice(words).word_of[words[(host.settings[one.name] or 0) + 1]]
end
function env.setting(name, usual, most, sentence)
  local one = { name = new_name(said.settings, name, "a setting"), line = line_here() }
  if type(usual) == "table" then
    values[name] = add_choice(one, usual, most)
    return
  end
  one.usual, one.least, one.most = usual, 0, most
  if type(most) == "table" and #most == 2 then one.least, one.most = most[1], most[2] end
  local function is_number(n) return math.type(n) == "integer" end
  local are_numbers = is_number(one.usual) and is_number(one.least) and is_number(one.most)
  if not are_numbers or one.usual < one.least or one.usual > one.most or one.least < 0 then
    fail("a setting takes a default and a maximum, a default and { LEAST, GREATEST }, or words")
  end
  one.sentence = is_text(sentence, "the sentence")
  said.settings[#said.settings + 1] = one
  values[name] = host.settings[name] or one.usual
end
function env.guard(name, sentence, source, more)
  new_name(said.guards, name, "a guard")
  if is_on[name] ~= nil then fail("'%s' is already a guard", name) end
  if type(sentence) == "table" then  -- guard("quorum", { "majority", "half" }, SENTENCE, SOURCE)
    local one = { name = "guards." .. name, source = more or "", line = line_here() }
    is_on[name] = add_choice(one, sentence, source)
    return
  end
  local one = { name = name, source = source or "", line = line_here() }
  one.sentence = is_text(sentence, "the sentence")
  said.guards[#said.guards + 1] = one
  is_on[name] = not host.off[name]
end

-- Each part of a member has a number of its own in the struct.
local function add_member(list, name, type, is_kept)
  list.named[name] = { place = #list + 1, type = type }
  for _, part in ipairs(type.parts) do
    list[#list + 1] = { name = name .. part.name, member = name, type = part.type,
                        of_node = part.of_node, per_node = part.per_node,
                        is_part = part.name ~= "", is_kept = is_kept, types = 0 }
  end
end
local function each_member(fields, visit)
  if type(fields) ~= "table" then fail("members belong in braces: { NAME = KIND }") end
  local names = order_of[fields] or {}
  for key in pairs(fields) do
    local is_named = false
    for _, name in ipairs(names) do is_named = is_named or name == key end
    if not is_named then fail("a member needs a name: { NAME = KIND }") end
  end
  for _, name in ipairs(names) do
    require_type(name, fields[name])
    visit(name, fields[name])
  end
end
local function add_to_node(is_kept)
  return function(fields)
    each_member(fields, function(name, type)
      if name == "id" or name == "up" or name == "reaches" then
        fail("every node already has the member '%s'", name)
      end
      new_name(said.node, name, "a member of a node")
      add_member(said.node, name, type, is_kept)
    end)
  end
end
env.persistent = add_to_node(true)
env.volatile = add_to_node(false)

-- What waits for its members: `message("Ask")` alone declares nothing. Called as the last thing that
-- a function does, it stands in its place: its caller is the file.
local function begun(what, name, take)
  is_text(name, "the name of a " .. what)
  local one = { what = what, name = name, line = debug.getinfo(2, "l").currentline }
  said.begun[one] = true
  return function(fields)
    said.begun[one] = nil
    return take(fields)  -- in its place, so that what it is asked for is still one call away
  end
end
-- Something beside the nodes, with a state of its own: a lock, a record.
function env.service(name)
  if name == "me" or name == "peer" or name == "late" then
    fail("'%s' is reserved for a parameter", name)
  end
  return begun("service", name, function(fields)
    local one = { name = new_name(said.services, name, "a service"), fields = { named = {} } }
    said.services[#said.services + 1] = one
    each_member(fields, function(field, type)
      if field == "up" then fail("'up' is reserved for nodes; accepted: another name") end
      add_member(one.fields, field, type)
    end)
  end)
end

-- A member that several messages have is the same in all of them.
local function share_member(name, type, bit)
  local known = said.message.named[name]
  if not known then
    add_member(said.message, name, type)
    known = said.message.named[name]
  elseif shape_of(known.type) ~= shape_of(type) then
    fail("'%s' has a different kind in another message", name)
  end
  for place = known.place, known.place + #type.parts - 1 do
    said.message[place].types = said.message[place].types | bit
  end
end

local Draft = new_kind("a message to send")
function env.message(name)
  return begun("message", name, function(fields)
    local type = { name = new_name(said.types, name, "a message"), members = {} }
    if env[name] ~= nil and not run.yields[name] then fail("'%s' is already defined", name) end
    run.yields[name] = nil
    type.line = line_here()
    said.types[#said.types + 1] = type
    type.number, type.bit = #said.types - 1, 1 << (#said.types - 1)
    each_member(fields, function(field, kind)
      if field == "from" or field == "to" or field == "type" then
        fail("every message already has the member '%s'", field)
      end
      if field == "up" then fail("'up' is reserved for nodes; accepted: another name") end
      share_member(field, kind, type.bit)
      type.members[field] = said.message.named[field]
      type.members[#type.members + 1] = field
    end)
    env[name] = function(given, more)
      if given ~= nil and kind_of(given) ~= "a table" or more ~= nil then
        fail("the members of a message belong in braces: %s { NAME = VALUE }", name)
      end
      for field in pairs(given or {}) do
        if not type.members[field] then fail_unknown("member of " .. name, field, type.members) end
      end
      local draft = { type = type.number }
      for _, field in ipairs(type.members) do
        if given[field] == nil then fail("%s is sent without '%s'", name, field) end
        type.members[field].type.write(given[field], draft, type.members[field].place)
      end
      return setmetatable(draft, Draft)
    end
  end)
end

-- What takes part in an input beside its node, by the names of the parameters.
local function find_others(input)
  local is_taken = string.find(input.name, "^Receive")
  for _, step in ipairs({ "Crash", "Restart", "Partition", "CutLink", "HealLink" }) do
    is_taken = is_taken or input.name == step
  end
  if is_taken then fail("'%s' is a step that Scrutineer adds; accepted: another name", input.name) end
  for k = 2, debug.getinfo(input.run, "u").nparams do
    local name, accepted = debug.getlocal(input.run, k), { "peer", "late" }
    for place, service in ipairs(said.services) do
      accepted[#accepted + 1] = service.name
      if service.name == name then input.service, input[k] = place, "service" end
    end
    if name == "peer" then input.has_peer, input[k] = true, "peer" end
    if name == "late" then input.is_common, input[k] = true, "late" end
    if not input[k] then fail_unknown("parameter", name, accepted) end
  end
  local form = table.concat(input, ", ", 2, debug.getinfo(input.run, "u").nparams)
  if form ~= "" and form ~= "peer" and form ~= "late" and form ~= "service"
     and form ~= "service, peer" and form ~= "service, late" then
    fail("after `me` an input may take a service, and then `peer` or `late`")
  end
end

local function handlers(list, look_at)
  return setmetatable({}, { __newindex = function(_, name, f)
    if run.is_finished then fail("input and receive must be defined outside of functions") end
    if type(f) ~= "function" then fail("%s is not a function", name) end
    local one = { name = new_name(list, name, "a function"), run = f }
    if look_at then look_at(one) end
    list[#list + 1] = one
  end, __index = function(_, name)
    fail("only Scrutineer calls %s; accepted: a function of your own for the shared code", name)
  end })
end
-- What a message does may depend on whether its receiver hears a signal.
local function find_hears(handler)
  for k = 3, debug.getinfo(handler.run, "u").nparams do
    local name = debug.getlocal(handler.run, k)
    if name ~= "hears" or k > 3 then fail_unknown("parameter", name, { "hears" }) end
    handler.hears = true
  end
end
local received = {}
env.input = handlers(said.inputs, find_others)
env.receive = handlers(received, find_hears)

local function input_called(name)
  for _, one in ipairs(said.inputs) do
    if one.name == name then return one end
  end
  fail_unknown("input", name, names_of(said.inputs))
end
local function waiting_input(name)
  local input = input_called(name)
  if input[2] then fail("an input that waits takes only `me`; '%s' has more parameters", name) end
  return input
end
function env.waits_for_silence(name, who)
  waiting_input(name).waits, said.signaller = true, is_text(who, "whom it waits for")
  said.signaller_line = line_here()
end
function env.waits_for_isolation(name, company)
  if math.type(company) ~= "integer" or company < 1 or company > 7 then
    fail("waits_for_isolation takes an input and a number of nodes, 1 to 7")
  end
  if said.company and said.company ~= company then
    fail("all inputs must wait for the same isolation")
  end
  waiting_input(name).is_isolated, said.company = true, company
end

function env.no_help(name) input_called(name).is_no_help = true end

local function require_once(name, f, parameters, form)
  if said[name] then fail("a protocol can have only one %s", name) end
  if type(f) ~= "function" or debug.getinfo(f, "u").nparams ~= parameters then
    fail("%s takes a function(%s)", name, form)
  end
end
function env.initially(f)
  require_once("initially", f, 1, "me")
  said.initially = f
end
function env.electable(f)
  require_once("electable", f, 2, "a, company")
  said.electable = { name = "electable", run = f, parameters = 1, line = line_here() }
end
function env.refuse(sentence) fail("%s", is_text(sentence, "the sentence")) end
-- Files may use these names for something of their own.
run.yields = { no_help = true, initially = true, electable = true, refuse = true }

function env.history(name)
  if said.history then fail("a protocol can have only one history") end
  said.history, said.history_line = new_name({}, name, "a history"), line_here()
end

local function add_values(one, settings)
  for _, key in ipairs(order_of[settings] or {}) do
    one.keys[#one.keys + 1] = is_on[key] == nil and key or "guards." .. key
    one.values[#one.values + 1] = show(settings[key])
  end
end

-- Settings of the network and its faults that this protocol rests on.
function env.usual(settings)
  if type(settings) ~= "table" then fail("usual takes a table of settings: { NAME = VALUE }") end
  for key in pairs(settings) do
    if is_on[key] ~= nil then fail("'%s' is a guard; accepted: settings, and a variant without it", key) end
  end
  said.usual = { keys = {}, values = {}, line = line_here() }
  add_values(said.usual, settings)
end

-- The protocol under other settings, and what it violates there; guards need no `guards.`.
function env.variant(name, sentence, settings, violated, length, source)
  local one = { name = is_text(name, "the name"), sentence = is_text(sentence, "the sentence") }
  one.source, one.line = source or "", line_here()
  if type(settings) ~= "table" then
    fail("a variant takes a table of settings: { NAME = VALUE }")
  end
  one.kept = ""
  if violated and length == "holds" then one.kept, violated, length = violated, nil, nil end
  if length and (math.type(length) ~= "integer" or length < 0) then
    fail('the length of a variant is a number of steps, 0 or more, or "holds" after a property')
  end
  one.keys, one.values = {}, {}
  add_values(one, settings)
  one.violated, one.length = violated or "", length or -1
  for _, other in ipairs(said.variants) do
    if other.name == name then fail("two variants are named '%s'", name) end
  end
  said.variants[#said.variants + 1] = one
end

local property_kinds = { invariant = 0, step_invariant = 1, reachable = 2 }
local function add_property(what, key, sentence, f, source, line)
  if type(f) ~= "function" then fail("%s takes a name, a sentence and a function", what) end
  local kind = property_kinds[what]
  local one = { name = new_name(said.properties, key, "a property"), kind = kind, run = f }
  one.sentence, one.source, one.line = is_text(sentence, "the sentence"), source or "", line
  if key == "none" then fail("'none' is reserved and means no property; accepted: another name") end
  one.parameters = debug.getinfo(f, "u").nparams
  -- After the nodes: `m` is a message in flight, `others` the list of all other nodes.
  local function has_last(parameter)
    local is_there = debug.getlocal(f, one.parameters) == parameter
    if is_there then one.parameters = one.parameters - 1 end
    return is_there
  end
  one.has_others, one.has_message = has_last("others"), has_last("m")
  for k = 1, one.parameters do
    local name = debug.getlocal(f, k)
    if name == "others" or name == "m" then
      fail("'%s' must come after the nodes; accepted: (a, b, c, m, others), or some of them", name)
    end
    for _, service in ipairs(said.services) do
      if service.name == name then
        fail("'%s' is a service; accepted: read it by its name, without a parameter", name)
      end
    end
  end
  local first = debug.getlocal(f, 1)
  if kind ~= 1 and (first == "before" or first == "after") then
    fail("before and after refer to a step; accepted: in a step_invariant")
  end
  local is_swapped = first == "after" or debug.getlocal(f, 2) == "before"
  if kind == 1 and (one.parameters ~= 2 or one.has_others or one.has_message or is_swapped) then
    fail("a step_invariant takes (before, after)")
  end
  local has_subject = one.parameters > 0 or one.has_message or one.has_others or #said.services > 0
  if one.parameters > 3 or not has_subject then
    fail("a property takes 1 to 3 nodes, all `others`, or a message m")
  end
  said.properties[#said.properties + 1] = one
  return one
end
for what in pairs(property_kinds) do
  env[what] = function(key, sentence, f, source)
    add_property(what, key, sentence, f, source, line_here())
  end
end

-- Without it a property says nothing: where nobody votes, nobody votes twice.
function env.premise(name, sentence, f)
  local is_known = false
  for _, one in ipairs(said.properties) do
    is_known = is_known or one.name == name and one.kind ~= property_kinds.reachable
  end
  if not is_known then fail("'%s' is not an invariant declared above this line", show(name)) end
  local one = add_property("reachable", "premise_of_" .. name, sentence, f, "", line_here())
  one.premise_of = name
end

-- What can follow from every state, asked of a reachable property.
function env.question(name, sentence, asks, source)
  new_name(said.properties, name, "a property")
  local one = { name = new_name(said.questions, name, "a question"), asks = is_text(asks, "what it asks") }
  one.sentence, one.source, one.line = is_text(sentence, "the sentence"), source or "", line_here()
  said.questions[#said.questions + 1] = one
end

-- ---- what else a function may use

env.none, env.nobody = nodes[0], node_set(0)
for i = 1, math.max(host.servers, host.named) do env["n" .. i] = nodes[i] end
env.all_nodes = node_set((1 << host.servers) - 1)
env.servers, env.max_term = host.servers, terms[host.max_term]
env.max, env.min = math.max, math.min
env.term_0 = terms[0]  -- in which nobody has stood yet

function env.turn_of(term)  -- who leads where terms go round: n1 in term 1, n2 in term 2, ...
  if getmetatable(term) ~= Term then fail("turn_of takes a term, not %s", kind_of(term)) end
  look_at(term)
  return nodes[(number_of[term] - 1) % host.servers + 1]
end

for name, by in pairs({ after = 0, before = -2 }) do  -- the nodes beside one in a ring
  env[name] = function(node)
    if getmetatable(node) ~= Node or node == nodes[0] then fail("%s takes a node", name) end
    return nodes[(number_of[node] + by) % host.servers + 1]
  end
end

-- The members of a set, ascending.
function env.each(set)
  local Set = getmetatable(set)
  if Set ~= Nodes and Set ~= Terms then fail("each takes a set, not %s", kind_of(set)) end
  local mask, i = number_of[set], 0
  return function()
    while mask ~= 0 do
      i = i + 1
      local is_there = mask & 1 ~= 0
      mask = mask >> 1
      if is_there then return Set.members[i] end
    end
  end
end
-- The entries of a table in an order of their own, the same in every run: numbers, then texts, then
-- nodes, words and terms.
function env.pairs(entries)
  if kind_of(entries) ~= "a table" then fail("pairs takes a table, not %s", kind_of(entries)) end
  local contents = (getmetatable(entries) or {}).contents or entries
  local function rank_of(key)
    if type(key) == "number" then return 1, key end
    if type(key) == "string" then return 2, key end
    if type(key) == "table" and not getmetatable(key) then fail("tables as keys have no order") end
    return 3, kind_of(key) .. ": " .. show(key)
  end
  local keys, place = {}, 0
  for key in pairs(contents) do keys[#keys + 1] = key end
  table.sort(keys, function(a, b)
    local rank, value = rank_of(a)
    local other_rank, other = rank_of(b)
    if rank ~= other_rank then return rank < other_rank end
    return value < other
  end)
  return function()
    place = place + 1
    return keys[place], contents[keys[place]]
  end
end
env.select = select
function env.ipairs(list)
  if getmetatable(list) == Nodes then fail("ipairs takes a list; accepted for a set: each") end
  if type(list) ~= "table" then fail("ipairs takes a list, not %s", kind_of(list)) end
  return ipairs(list)
end

