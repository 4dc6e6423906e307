-- One turn of a node, and one question about a state: the third part of the prelude.

local me_number, m_raw = 0, nil
local sent, records
local handler_of = {}
-- By the name of a member, the last turn that read it. The program asks after a failure.
local read_in = {}
run.turn, run.read_in = 0, read_in

-- A struct with these members, whose numbers are in `state.raw`; to be read and changed.
local function new_record(kind, fields, state, what)
  local function unknown(name)
    local accepted = names_of(fields)
    if state.id then accepted[#accepted + 1] = "id" end
    fail_unknown("member of " .. what, name, accepted)
  end
  return setmetatable({}, {
    kind = kind,
    show = function(record)
      local texts = {}
      for k, name in ipairs(names_of(fields)) do texts[k] = name .. " " .. show(record[name]) end
      return "{" .. table.concat(texts, ", ") .. "}"
    end,
    __index = function(_, name)
      local member = fields.named[name]
      if member then
        read_in[name] = run.turn
        return member.type.read(state.raw, member.place)
      end
      if name == "id" and state.id then return nodes[state.id] end
      unknown(name)
    end,
    __newindex = function(_, name, value)
      local member = fields.named[name]
      if name == "id" and state.id then fail("the name of a node cannot be changed") end
      if not member then unknown(name) end
      if run.is_asking then fail("a property cannot change anything") end
      if run.notes then run.notes[name] = debug.getinfo(2, "l").currentline end
      member.type.write(value, state.raw, member.place)
    end,
  })
end

local of_me = { id = 0 }
local me = new_record("the node itself (me.id is its name)", said.node, of_me, "a node")
local services = {}  -- made when the file is known

local type_words  -- made when the file is known
local m = setmetatable({}, {
  kind = "a message",
  __index = function(_, name)
    if name == "from" then return nodes[m_raw[2]] end
    if name == "to" then return nodes[m_raw[3]] end
    local type = said.types[m_raw[1] + 1]
    if name == "type" then return type_words.word_of[type.name] end
    local member = type.members[name]
    if run.has_data and not member then  -- a member of the body
      local value = type.members.body.type.read(m_raw, type.members.body.place + 3)[name]
      return value == nil and nodes[0] or value
    end
    if math.type(name) == "integer" or not member then
      local accepted = { "type", "from", "to", table.unpack(type.members) }
      fail_unknown("member of " .. type.name, name, accepted)
    end
    read_in[name] = run.turn
    return member.type.read(m_raw, member.place + 3)
  end,
  __newindex = function() fail("a message cannot be changed") end,
})

function env.send(to, draft)
  run.require_turn("send")
  if getmetatable(draft) ~= Draft then fail("send takes a node and a message with its members: NAME {}") end
  if getmetatable(to) ~= Node then fail("send takes a node first, not %s", kind_of(to)) end
  if to == nodes[0] then fail_beyond("a message is sent to nobody") end
  sent[#sent + 1] = { draft.type, me_number, number_of[to], draft }
end
function env.broadcast(draft)
  run.require_turn("broadcast")
  if getmetatable(draft) ~= Draft then fail("broadcast takes a message with its members: NAME {}") end
  for node in env.each(env.all_nodes - nodes[me_number]) do env.send(node, draft) end
end

function env.record(term)
  if not said.history then fail("record needs a history: history(NAME)") end
  if getmetatable(term) ~= Term or number_of[term] == 0 then fail("record takes a term above 0") end
  records = records | 1 << (kept_term(number_of[term]) - 1)
end

local function begin(id, raw)
  me_number, of_me.id, of_me.raw, sent, records = id, id, raw, {}, 0
  run.is_wanted, run.is_turn, run.is_receiving, run.is_common = false, false, false, false
  run.is_asking, run.is_own_turn = false, false
  if run.notes then asked, atoms = {}, {} end
  rounds, run.sent, run.turn = 0, sent, run.turn + 1
end

-- `service`: its members, which the handler may change.
function run.take_input(place, id, raw, peer, is_late, service)
  begin(id, raw)
  run.is_turn = true
  local input = said.inputs[place]
  run.is_common = input.is_common
  if input.service then services[input.service].raw = service end
  local function other(k)
    if input[k] == "service" then return services[input.service].record end
    if input[k] == "peer" then return nodes[peer] end
    return is_late
  end
  input.run(me, other(2), other(3))
  run.heed_last_term()
  return records
end
-- The service's own part in an input of all nodes. The function runs for a node as it begins, which
-- needs nothing, and which forgets what it is given.
local bystander = setmetatable({}, {
  kind = "the node itself (me.id is its name)",
  __index = function(_, name) return me[name] end,
  __newindex = function() end,
})
function run.take_own_turn(place, raw, service)
  begin(1, raw)
  run.is_turn, run.is_common, run.is_own_turn = true, true, true
  local input = said.inputs[place]
  services[input.service].raw = service
  input.run(bystander, services[input.service].record, false)
  return 0
end
function run.take_message(id, raw, message, hears)
  begin(id, raw)
  run.is_turn, run.is_receiving = true, true
  m_raw = message
  handler_of[message[1] + 1](me, m, hears)
  run.heed_last_term()
  return records
end
function env.reset(node)  -- its volatile members as they began
  if node == bystander then return end
  if node ~= me then fail("reset takes `me`, not %s", kind_of(node)) end
  for place, one in ipairs(said.node) do
    if not one.is_kept then of_me.raw[place] = 0 end
  end
end
function run.take_crash(id, raw)
  begin(id, raw)
  env.reset(me)
  if run.crash then run.crash(me) end
  return records
end

function run.take_start(id, raw)
  begin(id, raw)
  if said.initially then said.initially(me) end
  return records
end

-- A node as a property sees it: read only.
local links, place_of_view = 0, {}  -- bit 7i+j: the link from the i-th one shown to the j-th works
local view_named  -- of a name, as n1
local function reaches(a, b)  -- a:reaches(b)
  local function place_of(one)
    return place_of_view[getmetatable(one) == Node and one ~= nodes[0] and view_named(one) or one]
  end
  local from, to = place_of(a), place_of(b)
  if not from or not to then fail("reaches takes two nodes: a:reaches(b)") end
  return links >> (7 * from + to) & 1 ~= 0
end
local function require_member_of_view(name)
  local accepted = names_of(said.node)
  for _, more in ipairs({ "id", "up", "reaches", said.history }) do
    accepted[#accepted + 1] = more
  end
  for _, one in ipairs(accepted) do
    if one == name then return end
  end
  fail_unknown("member of a node", name, accepted)
end
local nodes_chosen = 0  -- by the property that is asked; those after them are its `others`
local names_read = {}  -- in its text: what is known of its answers rests on them
local read = {}  -- this time
local function new_view(place)
  local view, state = nil, {}
  view = setmetatable({}, {
    kind = "a node with its members",
    __index = function(_, name)
      if place >= nodes_chosen then run.sees_others = true end
      if type(name) == "table" then name = show(name) end  -- a word is the text that it is
      if not names_read[name] then
        require_member_of_view(name)
        fail("a member must be read by its name; accepted: a.%s", name)
      end
      read[name] = true
      local member = said.node.named[name]
      if member then return member.type.read(state.raw, member.place) end
      if name == "id" then return nodes[state.id] end
      if name == "up" then return state.up end
      if name == said.history then return term_set(state.records) end
      if name == "reaches" then return reaches end
      require_member_of_view(name)
    end,
    __newindex = function() fail("a property cannot change anything") end,
  })
  place_of_view[view] = place
  return { view = view, state = state }
end
local views = {}
for k = 1, math.max(host.servers, 2) do views[k] = new_view(k - 1) end  -- of a step: two of one node
local shows_all = false  -- the property that is asked has `others`
function view_named(node)
  if not (run.is_asking and shows_all) then
    fail("%s is a name, and has members only in a question or a property with `others`", show(node))
  end
  run.sees_others, run.tells_names = true, true
  for k = 1, host.servers do
    if views[k].state.id == number_of[node] then return views[k].view end
  end
  fail("%s is not a node; there are %d", show(node), host.servers)
end
local no_member = Node.__index
Node.__index = function(node, name)  -- n1.role
  if node == nodes[0] or not run.is_asking then no_member(node, name) end
  return view_named(node)[name]
end
local others = {}  -- by the number of nodes that are chosen
for k = 0, 3 do
  local list = {}
  for place = k + 1, host.servers do list[#list + 1] = views[place].view end
  others[k] = new_others(list)
end

function run.show_node(k, id, up, recorded, raw)
  local state = views[k].state
  state.id, state.up, state.records, state.raw = id, up, recorded, raw
end
function run.show_message(raw) m_raw = raw end
function run.show_service(k, raw) services[k].raw = raw end
local function begin_look(one, working_links)
  links, run.is_turn, run.is_asking = working_links, false, true
  rounds, asked, atoms, run.turn = 0, {}, {}, run.turn + 1
  nodes_chosen, run.sees_others, run.tells_names = one.parameters, false, run.keeps_nodes
  names_read, read, shows_all = one.names, {}, one.has_others
end
local function look(place, working_links)  -- the value of a property's function
  local one, shown = said.properties[place], {}
  begin_look(one, working_links)
  for k = 1, one.parameters do shown[k] = views[k].view end
  if one.has_message then shown[#shown + 1] = m end
  if one.has_others then shown[#shown + 1] = others[one.parameters] end
  return one.run(table.unpack(shown))
end
-- Whether a step changes something that was read of it.
local function is_touched()
  local before, after = views[1].state, views[2].state
  for name in pairs(read) do
    local member = said.node.named[name]
    for k = 1, member and #member.type.parts or 0 do
      local place = member.place + k - 1
      if before.raw[place] ~= after.raw[place] then return true end
    end
    if name == "up" and before.up ~= after.up then return true end
    if name == said.history and before.records ~= after.records then return true end
  end
  return false
end
function run.holds(place, working_links)
  local value = look(place, working_links)
  run.line = said.properties[place].line  -- no line of the function is at work any more
  if value == nil then
    fail("the function returns nothing; accepted: return, with true or false")
  end
  run.check(value)
  run.line = nil
  local is_of_step = said.properties[place].kind == property_kinds.step_invariant
  return value or is_of_step and not is_touched()
end
function run.value(place, working_links)  -- true, false or a text
  local value = look(place, working_links)
  if type(value) == "boolean" then return value end
  return value == nil and "nothing" or show(value)
end

-- Of the first node that is shown, with `size` nodes shown in all.
function run.is_electable(size)
  local company = {}
  for k = 2, size do company[k - 1] = views[k].view end
  begin_look(said.electable, -1)
  local value = said.electable.run(views[1].view, new_others(company))
  run.line = said.electable.line
  if type(value) ~= "boolean" then fail("electable gives %s; accepted: true or false", show(value)) end
  run.line = nil
  return value
end

-- What others notice of a node, and whom it heeds from which signal on. No signal is 0; that of
-- term_0, and of the number 0, is one like any other.
local function signal_number(value, f)
  if value == nil or value == false then return 0 end
  if value == true then return 1 end
  if getmetatable(value) == Term then return number_of[value] + 1 end
  if math.type(value) ~= "integer" or value < 0 or value > 254 then
    run.line = debug.getinfo(f, "S").linedefined  -- no line of it is at work any more
    fail("a signal is false, true, a term, or a number up to 254, not %s", show(value))
  end
  return value + 1
end
function run.signal(id, raw)
  begin(id, raw)
  return run.signal_of and signal_number(run.signal_of(me), run.signal_of) or 0
end
function run.heeds(id, raw)
  begin(id, raw)
  if not run.heeded_by then return 1, number_of[env.all_nodes] end
  local set, least = run.heeded_by(me)
  run.line = debug.getinfo(run.heeded_by, "S").linedefined
  local mask = node_mask(set)
  run.line = nil
  return math.max(signal_number(least, run.heeded_by), 1), mask
end

-- ---- after the file has run

-- Tables of the file are constants from then on: their contents move behind an empty table.
local function freeze(value, seen, called)
  if has_node(value) then run.keeps_nodes = true end
  if type(value) == "function" then
    if seen[value] then return end
    seen[value] = true
    if debug.getinfo(value, "S").source ~= "=f" then  -- it may count, as what `each` gives does
      fail("'%s' stores one of Scrutineer's functions; accepted: call it where it is needed",
           called)
    end
    for k = 1, 255 do
      local name, kept = debug.getupvalue(value, k)
      if not name then return end
      freeze(kept, seen, name)
    end
  elseif type(value) == "table" and not getmetatable(value) and not seen[value] then
    local contents = {}
    seen[value], seen[contents] = true, true
    for key, one in pairs(value) do
      if has_node(key) then run.keeps_nodes = true end
      freeze(one, seen, show(key))
      contents[key] = one
    end
    for key in pairs(contents) do value[key] = nil end
    debug.setmetatable(value, {  -- also where a function has made it
      kind = "a table", contents = contents,
      __index = function(_, key)  -- `{ leader = 1 }[me.role]`: a word is the text that it is
        local one = contents[key]
        if one == nil and number_of[key] then one = contents[show(key)] end
        return one
      end,
      __len = function() return #contents end,
      __newindex = function() fail("a function may change only `me`, not a table of the file") end,
    })
  end
end

-- A misspelt member in a branch that is seldom taken would come to light after an hour.
local function refuse_unknown_members(members)
  local parameters = {}  -- of the properties, by the line where their function begins
  for _, one in ipairs(said.properties) do
    local line = debug.getinfo(one.run, "S").linedefined
    parameters[line] = not parameters[line] and one or nil  -- two in a line are not told apart
  end
  for _, one in ipairs(members) do
    local property = parameters[one.of]
    if property and one.parameter <= property.parameters then
      run.line = one.line
      require_member_of_view(one.name)
    end
  end
  run.line = nil
end

local own = {}  -- the names that the file gives
local hooks = { crash = true, signal = true, heeds = true }

local function place_of_service(name)
  for place, one in ipairs(said.services) do
    if one.name == name then return place end
  end
end
local function unknown_name(name)
  if place_of_service(name) then
    fail("'%s' is a service; accepted: in an invariant, in a reachable property, or as a parameter "
         .. "of an input", name)
  end
  if string.find(name, "^n[1-9]$") then
    fail("%s is not a node; there are %d", name, host.servers)
  end
  local accepted = {}
  for one in pairs(env) do accepted[#accepted + 1] = one ~= "_of_kind" and one or nil end
  for one in pairs(own) do accepted[#accepted + 1] = one end
  table.sort(accepted)
  fail_unknown("name", name, accepted)
end

-- What nobody uses was meant to be something else: `timeouts = "suspect"`, `function crahs`.
local function refuse_unused(free_names)
  local is_used = {}
  for _, free in ipairs(free_names) do
    if not free.is_assigned then is_used[free.name] = true end
  end
  for _, free in ipairs(free_names) do
    if free.is_assigned and not is_used[free.name] and not hooks[free.name] and not env[free.name] then
      run.line = free.line
      fail("'%s' is never used; accepted without a use: crash, signal, heeds, and local names",
           free.name)
    end
  end
end

-- What a function may read of nodes, by its text and that of all that it may call: members stand
-- behind a dot or a colon. Where something stands in brackets, `a[name]`, any text that is about may be
-- the name of a member; and any member is read where texts are put together there.
local function add_read(value, read)
  if type(value) == "string" then read.texts[value] = true end
  if read.seen[value] then return end
  if type(value) == "table" and not getmetatable(value) then
    read.seen[value] = true
    for key, one in pairs(value) do
      add_read(key, read)
      add_read(one, read)
    end
  end
  local info = type(value) == "function" and debug.getinfo(value, "S")
  if not info or info.source ~= "=f" then return end
  read.seen[value] = true
  local text = table.concat(host.lines, "", info.linedefined, info.lastlinedefined)
  for name in string.gmatch(text, "[.:]%s*([%a_][%w_]*)") do read.names[name] = true end
  for name in string.gmatch(text, "[%a_][%w_]*") do
    read.texts[name] = true
    add_read(own[name], read)
  end
  if string.find(text, "[", 1, true) then
    read.is_by_text = true
    read.is_by_any = read.is_by_any or string.find(text, "..", 1, true)
  end
  for k = 1, 255 do
    local name, kept = debug.getupvalue(value, k)
    if not name then break end
    if name ~= "_ENV" then add_read(kept, read) end
  end
end
local function names_read_by(f)
  local read = { names = {}, texts = {}, seen = {} }
  add_read(f, read)
  for _, one in ipairs(said.services) do read.names[one] = read.texts[one.name] end
  if not read.is_by_text then return read.names, read.texts end
  for name in pairs(read.texts) do read.names[name] = true end
  for _, one in ipairs(said.node) do
    if read.is_by_any then read.names[one.member or one.name] = true end
    for _, word in ipairs(rawget(one.type, "words") or {}) do read.names[word] = true end
  end
  return read.names, read.texts
end
local function find_what_is_read(property)
  local names = names_read_by(property.run)
  property.names, property.reads = names, {}
  for _, one in ipairs(said.node) do
    if names[one.member or one.name] then property.reads[#property.reads + 1] = one.name end
  end
  -- A step invariant has two states, so a service has no one value in it.
  local may_read_services = property.kind and property.kind ~= property_kinds.step_invariant
  for _, service in ipairs(said.services) do
    names[service] = may_read_services and names[service]
    for _, one in ipairs(names[service] and service.fields or {}) do
      property.reads[#property.reads + 1], property.has_services = one.name, true
    end
  end
  if names.reaches then
    property.has_links = true
    property.reads[#property.reads + 1] = "cut"
  end
  if names.up then property.reads[#property.reads + 1] = "up" end
  if said.history and names[said.history] then
    property.reads[#property.reads + 1] = said.history
  end
end
-- A name that hides a function from all that follows: `local function send(...)`.
local function refuse_hidden(own_names)
  for _, one in ipairs(own_names) do
    run.line = one.line
    if type(env[one.name]) == "function" and not run.yields[one.name] then
      fail("'%s' is already defined", one.name)
    end
    if hooks[one.name] then  -- a habit of Lua's: `local function crash(me)`
      fail("a local '%s' is never called; accepted: function %s(me)", one.name, one.name)
    end
  end
end
-- What would be silently never true, or never heard.
local function refuse_half_said(free_names)
  local is_named = {}
  for _, free in ipairs(free_names) do is_named[free.name] = true end
  if said.history and not is_named.record then
    run.line = said.history_line
    fail("the history is never recorded; write record(TERM) where it happens")
  end
  if said.signaller and not own.signal then
    run.line = said.signaller_line
    fail("no node gives a signal to wait for: write function signal(me)")
  end
  run.line = nil
end
function run.finish(free_names, own_names, members)
  for one in pairs(said.begun) do
    run.line = one.line
    fail("the members of %s are missing; accepted: %s \"%s\" {}", one.name, one.what, one.name)
  end
  refuse_hidden(own_names)
  if said.history and said.node.named[said.history] then
    run.line = said.history_line
    fail("'%s' is already a member of a node", said.history)
  end
  run.line = nil
  refuse_half_said(free_names)
  for _, free in ipairs(free_names) do
    if env[free.name] == nil and own[free.name] == nil and not place_of_service(free.name) then
      run.line = free.line
      unknown_name(free.name)
    end
  end
  refuse_unused(free_names)
  for _, one in ipairs(said.variants) do
    local names = names_of(said.properties)
    for _, question in ipairs(said.questions) do names[#names + 1] = question.name end
    local is_known = one.violated == ""
    for _, name in ipairs(names) do is_known = is_known or name == one.violated end
    run.line = not is_known and one.line or nil
    if not is_known then fail_unknown("property", one.violated, names) end
  end
  if said.name == "" then fail("the file has no protocol(NAME, SENTENCE)") end
  if #said.inputs == 0 then fail("nothing happens: the file has no `function input.NAME(me)`") end
  type_words = new_choice(names_of(said.types))
  -- What is a node's alone comes first, as the tables have it.
  local inputs = said.inputs
  said.inputs = {}
  for _, is_alone in ipairs({ true, false }) do
    for _, one in ipairs(inputs) do
      if (one[2] == nil) == is_alone then said.inputs[#said.inputs + 1] = one end
    end
  end
  for place, one in ipairs(said.services) do
    services[place] = {}
    services[place].record = new_record("a service", one.fields, services[place], one.name)
  end
  local function add_step(name, handler)
    said.steps[#said.steps + 1] = { name = name, line = debug.getinfo(handler, "S").linedefined }
  end
  for _, one in ipairs(said.inputs) do add_step(one.name, one.run) end
  if own.crash then add_step("Crash", own.crash) end
  for _, one in ipairs(received) do
    add_step("Receive" .. one.name, one.run)
    local is_known = false
    for k, type in ipairs(said.types) do
      if type.name == one.name then
        handler_of[k], type.hears, is_known = one.run, one.hears, true
      end
    end
    if not is_known then
      run.line = debug.getinfo(one.run, "S").linedefined
      fail_unknown("message", one.name, names_of(said.types))
    end
    if one.hears and not own.signal then
      run.line = debug.getinfo(one.run, "S").linedefined
      fail("no node gives a signal that it could hear: write function signal(me)")
    end
  end
  for k, type in ipairs(said.types) do
    if not handler_of[k] then
      run.line = type.line
      fail("no function receives %s: write function receive.%s(me, m)", type.name, type.name)
    end
  end
  run.crash, run.signal_of, run.heeded_by = own.crash, own.signal, own.heeds
  refuse_unknown_members(members)
  for _, one in ipairs(said.properties) do find_what_is_read(one) end
  if said.electable then find_what_is_read(said.electable) end
  -- Checks of progress vary the last term, and all of them must begin in one state.
  if said.initially and select(2, names_read_by(said.initially)).max_term then
    run.line = debug.getinfo(said.initially, "S").linedefined
    fail("initially cannot read max_term; accepted: term_0, and the terms after it")
  end
  local seen = {}
  for _, list in ipairs({ run, env }) do
    for _, value in pairs(list) do seen[value] = true end
  end
  for name, value in pairs(own) do freeze(value, seen, name) end
  freeze(said.initially, seen, "initially")
  for _, list in ipairs({ said.inputs, received, said.properties, { said.electable } }) do
    for _, one in ipairs(list) do freeze(one.run, seen, one.name) end
  end
  run.is_finished = true
end

run.environment = setmetatable({}, {
  __index = function(_, name)
    if own[name] ~= nil then return own[name] end
    local service = run.is_asking and place_of_service(name)
    if service and names_read[said.services[service]] then return services[service].record end
    if env[name] ~= nil then
      if named[env[name]] then run.tells_names = true end
      return env[name]
    end
    unknown_name(name)
  end,
  __newindex = function(_, name, value)
    if run.is_finished then fail("a function may change only `me`, not '%s'", name) end
    if env[name] ~= nil and not run.yields[name] then fail("'%s' is already defined", name) end
    if type(own[name]) == "function" then fail("'%s' is already a function", name) end
    own[name] = value
  end,
})
-- Lua ignores arguments that nobody takes, and gives nil for those that are missing: `needs(a, b)`
-- would ask for `a` alone, and `needs()` for nothing. What a file says, it says before it runs.
local says = { protocol = true, guard = true, setting = true, usual = true, variant = true,
               persistent = true, volatile = true, message = true, service = true, history = true,
               invariant = true, step_invariant = true, reachable = true, question = true, premise = true,
               waits_for_silence = true, waits_for_isolation = true, no_help = true,
               initially = true, electable = true, refuse = true }
for name, f in pairs(env) do
  local info = type(f) == "function" and debug.getinfo(f, "u")
  if info and not info.isvararg then
    env[name] = function(...)
      local given = select("#", ...)
      if given > info.nparams or given == 0 and info.nparams > 0 then
        fail("%s for %s, which takes %d", given == 0 and "no argument" or given .. " arguments", name,
             info.nparams)
      end
      if says[name] and run.is_finished then
        fail("%s must be called outside of functions", name)
      end
      return f(...)
    end
  end
end
local Text = getmetatable("")
Text.__index = function(_, key) fail("a string has no member '%s'", tostring(key)) end
for _, name in ipairs({ "add", "sub", "mul", "mod", "pow", "div", "idiv", "unm" }) do
  Text["__" .. name] = function() fail("a string is not a number") end
end
return run
