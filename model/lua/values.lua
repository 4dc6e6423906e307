-- The values of protocol files, and how they are compared: the first part of the prelude.
--
-- Idea: Lua is permissive where a checker must not be: `me.term == 0` would be silently false, and
-- 0 counts as true. So terms, nodes, sets and the words of a choice are values of kinds of their
-- own, and each comparison and each condition of the file comes here (`rewriting.h` sees to that).
-- Equal values are one and the same table: they are equal keys, and nothing can be kept in them.
--
-- The program and the prelude exchange whole numbers only: the members of a node, of a message, of
-- a set (bit i-1 for node i). Only the JSON behind such a number takes a call of the program.
local host = ...

local run = { notes = false }     -- what the program calls
local env = {}                    -- what the file sees
local number_of = {}              -- of terms, nodes, sets and words: the numbers that they are
local WITHHELD = {}               -- the error of an event that is not possible
run.withheld = WITHHELD

-- ---- errors: a text, or one with a name that is unknown and a list of those that are accepted

local function fail(text, ...)
  if run.is_turn then run.heed_last_term() end  -- what follows a withheld step cannot fail
  error(string.format(text, ...), 0)
end
local show  -- a value as text
local function fail_unknown(what, name, accepted)
  error({ what, type(name) == "string" and name or show(name), accepted }, 0)
end

-- A value that a state cannot have. A message is tried in states, too, in which it never arrives.
local function fail_beyond(text, ...)
  local advice = run.is_receiving and "; if this cannot happen, test for it first and `return`"
                 or ""
  fail("%s%s", string.format(text, ...), advice)
end

local function names_of(list)
  local names = {}
  for _, one in ipairs(list) do
    local name = one.member or one.name or one
    if names[#names] ~= name then names[#names + 1] = name end  -- parts of a member have one name
  end
  return names
end

-- ---- values

local kind_names = { number = "a number", string = "a string", boolean = "a boolean",
                     table = "a table", ["function"] = "a function", ["nil"] = "nil" }
local function kind_of(value)
  local meta = type(value) == "table" and getmetatable(value)
  return meta and meta.kind or kind_names[type(value)]
end

local function new_kind(kind)
  local meta = { kind = kind }
  meta.__index = function(_, key) fail("%s has no member '%s'", kind, tostring(key)) end
  meta.__newindex = function() fail("%s cannot be changed; assign another one", kind) end
  meta.__concat = function() fail("%s is not a string", kind) end
  meta.__call = function() fail("%s is not a function", kind) end
  for _, name in ipairs({ "add", "sub", "mul", "mod", "idiv", "unm", "band", "bor", "len" }) do
    meta["__" .. name] = function() fail("%s is not a number", kind) end
  end
  return meta
end

-- A kind of values that are numbers to the program: the kind, and what makes the value of a number.
local function new_numbered(kind)
  local meta, values = new_kind(kind), {}
  return meta, function(number)
    if not values[number] then
      values[number] = setmetatable({}, meta)
      number_of[values[number]] = number
    end
    return values[number]
  end
end

function show(value)
  local meta = type(value) == "table" and getmetatable(value)
  if meta and meta.show then return meta.show(value) end
  return type(value) == "table" and "a table" or tostring(value)
end

local function ordered(meta, first, second)
  if getmetatable(first) ~= meta or getmetatable(second) ~= meta then
    fail("%s and %s have no order", kind_of(first), kind_of(second))
  end
  return number_of[first], number_of[second]
end

-- Terms. They may be compared, kept, and followed by the next one.
local Term, terms = new_kind("a term"), {}
for k = 0, host.max_term do
  terms[k] = setmetatable({}, Term)
  number_of[terms[k]] = k
end
Term.show = function(term) return tostring(number_of[term]) end
-- A rule may look at a term beyond max_term, by a comparison or `turn_of`. The bound withholds a
-- step that keeps or sends such a term, and one that counts up to it without a look: that step
-- keeps its count in a number.
local passed_in, looked_in = -1, -1  -- the last turn that has made such a term; looked at one
local function look_at(one)
  if getmetatable(one) == Term and number_of[one] > host.max_term then looked_in = run.turn end
end
local function kept_term(number)
  if number > host.max_term and not run.is_asking then run.withhold_at_bound() end
  return number
end
function run.heed_last_term()
  if passed_in ~= run.turn then return end
  if looked_in ~= run.turn then run.withhold_at_bound() end
  run.looks_beyond = true
end
local function ordered_terms(a, b)
  if passed_in == run.turn then look_at(a); look_at(b) end
  return ordered(Term, a, b)
end
Term.__lt = function(a, b) a, b = ordered_terms(a, b); return a < b end
Term.__le = function(a, b) a, b = ordered_terms(a, b); return a <= b end
-- By term, the last turn that came to it by `+ 1`. A row of such terms says how far a rule looks.
local reached_in = {}
run.terms_ahead = 1
local function note_reached(number)
  reached_in[number] = run.turn
  local ahead = 1
  while reached_in[number - ahead] == run.turn do ahead = ahead + 1 end
  if ahead > run.terms_ahead then run.terms_ahead = ahead end
  -- Only arguments about all terms have more than 7, and they could not follow such a goal.
  if run.is_asking and ahead > 10 and host.max_term > 7 then
    fail("a goal looks more than 10 terms ahead; accepted for any number of terms: 10 or fewer")
  end
end
Term.__add = function(term, one)
  if one ~= 1 or getmetatable(term) ~= Term then fail("only 1 can be added to a term") end
  local number = number_of[term] + 1
  note_reached(number)
  if number > host.max_term and not run.is_asking then
    passed_in = run.turn
    if number > host.max_term + 32 then run.withhold_at_bound() end  -- a loop might never end
  end
  if not terms[number] then
    terms[number] = setmetatable({}, Term)
    number_of[terms[number]] = number
  end
  return terms[number]
end

-- Nodes, and `none`.
local Node, nodes = new_kind("a node"), {}
for i = 0, math.max(host.servers, host.named) do
  nodes[i] = setmetatable({}, Node)
  number_of[nodes[i]] = i
end
Node.show = function(node) return node == nodes[0] and "none" or "n" .. number_of[node] end
Node.__lt = function(a, b) a, b = ordered(Node, a, b); return a < b end
Node.__le = function(a, b) a, b = ordered(Node, a, b); return a <= b end

-- Sets of nodes, and of terms: never changed, but combined to others.
local function new_sets(kind, members, first)
  local Set, set = new_numbered(kind)
  local function mask_of(value)
    if getmetatable(value) == Set then return number_of[value] end
    if getmetatable(value) == getmetatable(members[first]) then
      return number_of[value] == 0 and 0 or 1 << (number_of[value] - 1)
    end
    if kind_of(value) == "a table" then  -- { a, b }
      local mask = 0
      for _, one in ipairs(value) do mask = mask | mask_of(one) end
      return mask
    end
    fail("expected %s or a member of it, got %s", kind, kind_of(value))
  end
  Set.__add = function(a, b) return set(mask_of(a) | mask_of(b)) end
  Set.__sub = function(a, b) return set(mask_of(a) & ~mask_of(b)) end
  Set.__band = function(a, b) return set(mask_of(a) & mask_of(b)) end
  Set.__len = function(a)
    local size, mask = 0, number_of[a]
    while mask ~= 0 do size, mask = size + 1, mask & (mask - 1) end
    return size
  end
  Set.show = function(a)
    local names = {}
    for member in env.each(a) do names[#names + 1] = show(member) end
    return #names == 0 and "nobody" or "{" .. table.concat(names, " ") .. "}"
  end
  local methods = {
    has = function(a, member) return mask_of(a) & mask_of(member) ~= 0 end,
    first = function(a) return env.each(a)() or members[0] end,
  }
  Set.__index = function(_, key)
    if getmetatable(key) == getmetatable(members[first]) then
      fail("%s has no [..]; accepted: set:has(%s)", kind, show(key))
    end
    return methods[key] or fail_unknown("member of " .. kind, key, { "has", "first" })
  end
  Set.__call = function() fail("a loop over %s is: for one in each(SET) do", kind) end
  Set.members = members
  Set.value_of = function(value) return kind_of(value) == "a table" and set(mask_of(value)) or value end
  return Set, set, mask_of
end
local Nodes, node_set, node_mask = new_sets("a set of nodes", nodes, 0)
local Terms, term_set = new_sets("a set of terms", terms, 0)

-- Words of a choice. Two choices of the same words are one kind: so their values can be compared.
local choices = {}
local function new_choice(words)
  local kind = "one of " .. table.concat(words, ", ")
  if choices[kind] then return choices[kind] end
  local Word, word_of = new_kind(kind), {}
  choices[kind], Word.words, Word.word_of = Word, words, word_of
  for k, word in ipairs(words) do
    word_of[word] = setmetatable({}, Word)
    number_of[word_of[word]] = k - 1
  end
  Word.show = function(word) return words[number_of[word] + 1] end
  Word.value_of = function(text)  -- which may be a word already
    if type(text) ~= "string" then return text end
    return word_of[text] or fail_unknown("word here", text, words)
  end
  return Word
end

-- ---- kinds of members: their numbers are those of FieldKind in `model/kit/fields.h`

local Type = new_kind("a kind of members")
-- `read` makes a value of a number, and `write` a number of a value. The type itself reads and writes
-- among the numbers of a struct. It has one there, unless it has parts (`parts.lua`).
local function new_type(kind, read, write, more)
  local one = more or {}
  one.kind, one.parts = kind, { { name = "", type = one } }
  one.read = function(numbers, place) return read(numbers[place]) end
  one.write = function(value, numbers, place) numbers[place] = write(value) end
  return setmetatable(one, Type)
end
local function writer(meta, name)
  return function(value)
    if getmetatable(value) == meta then return number_of[value] end
    fail("expected %s, got %s", name, kind_of(value))
  end
end
local function new_flag(words)
  return new_type(0, function(n) return n ~= 0 end, function(value)
    if type(value) ~= "boolean" then fail("expected true or false, got %s", kind_of(value)) end
    return value and 1 or 0
  end, { words = words })
end
env.flag = new_flag()
Type.__call = function(kind, no, yes, more)  -- flag("follower", "leader"), log(5)
  local sized = rawget(kind, "sized")
  if sized then return sized(yes == nil and no) end
  if kind ~= env.flag or type(no) ~= "string" or type(yes) ~= "string" or more ~= nil then
    fail("only a flag takes strings, and exactly two: flag(NO, YES); accepted for more: one_of")
  end
  return new_flag({ no, yes })
end
local term_number = writer(Term, "a term")
env.term = new_type(2, function(n) return terms[n] end,
                    function(value) return kept_term(term_number(value)) end)
env.node_or_none = new_type(3, function(n) return nodes[n] end, writer(Node, "a node"))
env.set_of_nodes = new_type(5, node_set, node_mask)
local function require_words(of, words)
  if #words < 2 then fail("%s takes at least two strings", of) end
  local seen = {}
  for _, word in ipairs(words) do
    if type(word) ~= "string" then fail("%s takes strings", of) end
    if seen[word] then fail("%s has '%s' twice", of, word) end
    seen[word] = true
  end
end
function env.one_of(...)
  local words = { ... }
  require_words("one_of", words)
  local Word = new_choice(words)
  return new_type(1, function(n) return Word.word_of[words[n + 1]] end, function(value)
    value = Word.value_of(value)
    if getmetatable(value) ~= Word then fail("expected %s, got %s", Word.kind, kind_of(value)) end
    return number_of[value]
  end, { words = words })
end
function env.up_to(most)
  if math.type(most) ~= "integer" or most < 1 or most > 255 then fail("up_to takes 1 to 255") end
  return new_type(6, function(n) return n end, function(value)
    if math.type(value) ~= "integer" then
      fail("expected a whole number, got %s",
           type(value) == "number" and show(value) or kind_of(value))
    end
    if value < 0 or value > most then fail_beyond("%d is beyond the bound of 0 to %d", value, most) end
    return value
  end, { most = most })
end

-- ---- a datum: any JSON, in which names are nodes and null is `none`

local plain  -- a value as JSON would have it, so that all of them can be compared
local List = { __index = { has = function(list, wanted)
  for _, one in ipairs(list) do
    if plain(one) == plain(wanted) then return true end
  end
  return false
end } }
function plain(value)
  local meta = type(value) == "table" and getmetatable(value)
  if meta == Term then return number_of[value] end
  return meta == Node and value ~= nodes[0] and show(value) or value
end
local parsed = {}  -- by text: equal lists are one table
local Huge = {}  -- of a number that Lua would round
local function huge(digits)
  parsed[digits] = parsed[digits] or setmetatable({}, Huge)
  return parsed[digits]
end
local function parse(text, from)
  local first, at = string.sub(text, from, from), from + 1
  if first == '"' then
    while string.sub(text, at, at) ~= '"' do at = at + (string.sub(text, at, at) == "\\" and 2 or 1) end
    local word = string.gsub(string.sub(text, from + 1, at - 1), '\\(["\\])', "%1")
    local wide = #word > 24 and string.match(word, "^number:([%d.eE+-]+)$")  -- see json_text.h
    if wide then return huge(wide), at + 1 end
    return nodes[tonumber(string.match(word, "^n([1-7])$") or "-1")] or word, at + 1
  elseif first ~= "[" and first ~= "{" then
    local word, after = string.match(text, "^([^,%]}]+)()", from)
    if string.find(word, "^%-?%d+$") and math.type(tonumber(word)) == "float" then
      return huge(word), after
    end
    return word == "null" and nodes[0] or tonumber(word) or word == "true", after
  end
  local all = setmetatable({}, first == "[" and List or nil)
  while not string.find(text, "^[%]}]", at) do
    local key = #all + 1
    if first == "{" then key, at = parse(text, at); at = at + 1 end
    all[key], at = parse(text, at)
    if string.sub(text, at, at) == "," then at = at + 1 end
  end
  local whole = string.sub(text, from, at)
  parsed[whole] = parsed[whole] or all
  return parsed[whole], at + 1
end
function env._of_kind(kind)  -- a number of any size, or a datum
  run.has_data = true
  return new_type(kind, function(n) return kind == 6 and n or (parse(host.json_of(n), 1)) end)
end

-- ---- comparisons and conditions of the file

local atoms, asked = {}, {}  -- what a condition compared; the conditions since the last decision

-- A member has always a value, so `me.voted_for == nil` would be silently false, and so would
-- `me.role == ROLE.LEADR`. A member of the file's own tables may be missing.
-- `other`: the text of what is nil here, unless that is the word itself.
local function refuse_nothing(text, value, other)
  if not string.find(text or "", "^[%w_]+%.[%w_]+$") then return end
  if not (number_of[value] or other or string.find(text, "^me?%.")) then return end
  if other then fail("%s is nil here, but %s is never nil", other, text) end
  local none = getmetatable(value) == Node and "; accepted: none" or ""
  fail("%s is never nil%s", text, none)
end

-- `settings.mode == "lxa"`, where both sides are texts: see `chosen` in declarations.lua.
local function require_known_word(site, a, b)
  local name = string.match((site.left or "") .. " " .. (site.right or ""), "%f[%w]settings%.([%w_]+)")
  for _, one in ipairs(name and run.said.settings or {}) do
    for _, text in ipairs(one.name == name and one.words and { a, b } or {}) do
      local is_known = false
      for _, word in ipairs(one.words) do is_known = is_known or word == text end
      if not is_known then fail_unknown("word here", text, one.words) end
    end
  end
end

local function compare(site, a, b)
  local op = site.op
  local is_equality = op == "==" or op == "~="
  if run.has_data then
    if is_equality or getmetatable(a) == Term or getmetatable(b) == Term then
      a, b = plain(a), plain(b)
    end
    local is_rounded = math.type(a) == "float" or math.type(b) == "float"
    if (getmetatable(a) == Huge or getmetatable(b) == Huge) and (is_rounded or not is_equality) then
      fail("a number from 2^63 on can only be tested for equality with another member")
    end
    if is_equality then  -- a program's null is both `none` and nil
      if a == nil then a = nodes[0] end
      if b == nil then b = nodes[0] end
    end
    local is_word = rawget(getmetatable(a) or {}, "words") or rawget(getmetatable(b) or {}, "words")
    local is_whole = kind_of(a) == "a node with its members"
    if is_equality and not (is_word or is_whole) then return (a == b) == (op == "==") end
  end
  local kind = type(a)
  -- Most comparisons are of two numbers, or of two values of one kind, and need no further check.
  local is_plain = kind == "number" and type(b) == kind
                   or number_of[a] and getmetatable(a) == getmetatable(b)
  if kind == "string" and type(b) == kind then require_known_word(site, a, b) end
  if is_equality then
    if is_plain then return (a == b) == (op == "==") end
    if a == nil and b == nodes[0] and site.left or b == nil and a == nodes[0] and site.right then
      fail("the value is nil, which is not `none`; accepted: check the length of the list first")
    end
    local missing = a == nil and site.left or b == nil and site.right or ""
    if op == "==" and string.find(missing, "%]$") then return a == b end  -- not in the list
    if a == nil and b ~= nil then refuse_nothing(site.right, b, site.left) end
    if b == nil and a ~= nil then refuse_nothing(site.left, a, site.right) end
    for _, one in ipairs({ a, b }) do  -- a text may stand for a word, and a table for a record
      local value_of = type(one) == "table" and rawget(getmetatable(one) or {}, "value_of")
      if value_of and getmetatable(a) ~= getmetatable(b) then a, b = value_of(a), value_of(b) end
    end
    if kind_of(a) == "a table" and kind_of(b) == "a table" then
      fail("tables cannot be compared")
    end
    if a ~= nil and b ~= nil and kind_of(a) ~= kind_of(b) then
      local is_flag = type(a) == "boolean" or type(b) == "boolean"
      fail("%s is compared with %s%s", kind_of(a), kind_of(b),
           is_flag and "; a flag is a condition by itself" or "")
    end
    if kind_of(a) == "a node with its members" then
      fail("nodes are compared by their names, a.id == b.id, or by their members")
    end
    if a ~= nil and b ~= nil and getmetatable(a) ~= getmetatable(b) then
      fail("%s is compared with a value whose members have different kinds", kind_of(a))
    end
    return (a == b) == (op == "==")
  end
  if not is_plain and kind_of(a) ~= kind_of(b) then
    fail("%s is compared with %s", kind_of(a), kind_of(b))
  end
  local meta = getmetatable(a)
  if math.type(a) == nil and not (meta and meta.__lt) then fail("%s has no order", kind_of(a)) end
  if op == "<" then return a < b end
  if op == "<=" then return a <= b end
  if op == ">" then return a > b end
  return a >= b
end

function run.compare(place, a, b)
  local site = host.sites[place]
  if passed_in == run.turn then look_at(a); look_at(b) end
  local holds = compare(site, a, b)
  if run.notes then
    if site.left then atoms[#atoms + 1] = site.left .. " is " .. show(a) end
    if site.right then atoms[#atoms + 1] = site.right .. " is " .. show(b) end
  end
  return holds
end

function run.check(value)
  if value ~= nil and type(value) ~= "boolean" then
    fail("%s is used as a condition; compare it with something", kind_of(value))
  end
  return value
end

-- A conjunct of a condition. Its text is that of the file, with the values that it compared.
function run.ask(place, value)
  run.check(value)
  if run.notes then
    local site = host.sites[place]
    local seen, with = {}, {}
    -- What was compared before, for a local variable, is no part of it; what a function of the file
    -- compares is.
    local may_call = string.find(site.text, "(", 1, true)
    for _, atom in ipairs(atoms) do
      local text = string.match(atom, "^(.*) is ")
      local is_part = may_call or string.find(site.text, text, 1, true)
      if is_part and not seen[atom] then with[#with + 1] = atom end
      seen[atom] = true
    end
    local values = #with == 0 and "" or " (" .. table.concat(with, ", ") .. ")"
    local bound = string.find(site.text, "%f[%w_]max_term%f[^%w_]") and "max_term"
    asked[#asked + 1] =
      { site.text .. values, site.denial .. values, value and true or false, bound, place = place }
    atoms = {}
  end
  return value
end

-- 0 for `needs`, -1 for `wants`. A decision takes what its own text asks: it may be in a function
-- that another condition calls.
local function note(place)
  local own, rest = {}, {}
  for _, one in ipairs(asked) do
    local is_own = place < 1 or one.place > place and one.place <= host.sites[place].last
    local list = is_own and own or rest
    list[#list + 1] = one
  end
  run.notes[#run.notes + 1] = { place, own }
  asked, atoms = rest, {}
end

-- A function that does not end is a fault, and the same one on every machine.
local rounds = 0
function run.round()
  rounds = rounds + 1
  if rounds > 1000000 then fail("this takes more than a million rounds; does it end?") end
end

function run.withhold_at_bound()
  if run.notes then
    asked = { { "the term is below max_term", "the term is max_term", false, "max_term" } }
    note(0)
  end
  run.withhold()
end

function run.decide(place, value)
  run.round()
  if run.notes then note(place) end
  return value
end

function run.pass(...) return ... end

function run.withhold() error(WITHHELD, 0) end

-- What else has a result, a property or a crash, has no use for these.
function run.require_turn(name)
  if not run.is_turn then fail("%s belongs in an input or in a receive function", name) end
end

function env.wants(value)
  run.require_turn("wants")
  if not run.is_common then fail("wants belongs in an input with `late`; accepted: needs") end
  if run.notes then note(-1) end
  run.is_wanted = run.is_wanted or run.check(value) or false
end

function env.needs(value)
  run.require_turn("needs")
  if run.notes then note(0) end
  if not value and not run.is_own_turn then run.withhold() end
end

