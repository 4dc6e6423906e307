---@meta
-- What a protocol file may use. `scrutineer list functions` prints this page. An editor with the Lua
-- language server completes and checks names if it finds the page in its workspace:
--
--   scrutineer list functions > scrutineer-functions.lua

-- ---- what a file says of its protocol

---The name of the protocol, what it promises, and where it comes from.
---@param name string letters, digits and -
---@param sentence string without a full stop
---@param source? string
function protocol(name, sentence, source) end

---A rule that can be switched off, with --set guards.NAME=false. Read it as `guards.NAME`. One that
---can be wrong in several ways has words, of which the first is the right one:
---guard("quorum", { "majority", "half" }, SENTENCE).
---@param name string
---@param sentence string what is true while it is on
---@param source? string
function guard(name, sentence, source) end

---A number from 0 to `most`, with --set NAME=N, or from `least` if `most` is { least, greatest }. Or a
---list of words, of which the first is usual: setting(NAME, { "a", "b" }, SENTENCE). Read it as
---`settings.NAME`.
---@param name string
---@param usual integer
---@param most integer
---@param sentence string
function setting(name, usual, most, sentence) end

---The protocol under other settings. `scrutineer suite FILE` checks that it is violated there.
---@param name string
---@param sentence string
---@param settings table a guard or a setting each: { persist_vote = false, max_crashes = 1 }
---@param violated? string the property that falls; without it, all hold
---@param length? integer|"holds" steps of the shortest counterexample, or that there is none
---@param source? string
function variant(name, sentence, settings, violated, length, source) end

---Settings of the network and its faults that the protocol rests on: { timeouts = "suspect" }.
---@param settings table
function usual(settings) end

---Members of a node that a crash leaves as they are: { NAME = KIND, ... }.
---@param members table
function persistent(members) end

---Members of a node that begin anew after a crash.
---@param members table
function volatile(members) end

---A type of messages with its members: message "Vote" { term = term, granted = flag }.
---Vote { term = me.term, granted = true } then makes one to send.
---@param name string
function message(name) end

---Something beside the nodes that never fails: service "record" { holder = node_or_none }.
---@param name string
function service(name) end

---Terms in which something happened to a node, never forgotten. `record(term)` adds one, and a
---property reads them as a member of the node. A trace says "was NAME in term 1": name it `elected`.
---@param name string
function history(name) end

-- ---- kinds of members; each begins with the value that is named first

flag = nil          -- false or true; flag("follower", "leader") has words for both
term = nil          -- term_0 to max_term
node_or_none = nil  -- none, or a node
set_of_nodes = nil  -- nobody, or a set

-- `log` has room for 3 entries, and `log(5)` for 5. The limit is log(10); list_of holds more.
log = nil           -- no_entries, or entries with a term and a writer
-- `numbers_by_node` goes up to 3, and `numbers_by_node(5)` up to 5, which indexes a log(5).
numbers_by_node = nil  -- 0 for each node: `numbers:of(node)`, `numbers:with(node, 2)`

---One of these texts.
---@param ... string
function one_of(...) end

---A number from 0 to `most`, at most 255.
---@param most integer
function up_to(most) end

---Members that belong together: vote = record_of { node = node_or_none, epoch = term }. It is never
---changed, but assigned anew: me.vote = { node = me.id, epoch = me.epoch }.
---@param members table
function record_of(members) end

---A value for each node: heard = by_node(term). `me.heard[node]` reads one, and
---me.heard = me.heard:with(node, me.term) assigns all of them with another one.
---@param kind any
function by_node(kind) end

---Up to `most` elements of a kind; it begins empty. `#list` and `list[k]` ask a list, `list + element`
---makes a longer one, `list:first(k)` and `list:after(k)` make a part of it.
---`list:with(k, element)` replaces an element, and `list:without(k)` removes one.
---@param kind any
---@param most integer at most 255
function list_of(kind, most) end

-- ---- what happens

---`function input.NAME(me)` is what a node does by itself. A second parameter says what else takes
---part. The name of a service: it answers one atomic question, and both may change. `peer`: the input is
---about a node, whose name this is, and Scrutineer tries them all, `me.id` too. `late`: all live nodes do it
---at once, and it is true for any of them or none.
input = {}

---`function receive.NAME(me, m)` is what a node does with a message. `m.from` has sent it. With a third
---parameter `hears` it can depend on whether a signal that the node heeds reaches it.
receive = {}

---If the file has this function, it runs after a crash has set the volatile members as they began.
function crash(me) end

---The event is possible only if the condition holds: until then a message stays in flight. To take one
---and do nothing with it, `return`. A function is tried with every message in every state that a node may
---have, also where they never meet. So ask first, if `me.open - 1` may be below 0.
---@param condition boolean
function needs(condition) end

---Of an input with `late`: it is possible only if some node wants it.
---@param condition boolean
function wants(condition) end

---Sends a message to a node. Two equal messages in flight are one, except with network=fifo, where
---a node has no queue to itself.
function send(to, message) end

---Sends a message to all other nodes.
function broadcast(message) end

---Adds a term to the history of the node.
function record(term) end

---Sets the volatile members of `me` as they began.
function reset(me) end

---Under timeouts=suspect the input, which is about `me` alone, is possible only while no signal reaches
---the node.
---@param name string the input
---@param who string whose signals: "leader"
function waits_for_silence(name, who) end

---Under timeouts=suspect the input, which is about `me` alone, is possible only while the node has links
---both ways to fewer live nodes than this, itself included.
---@param name string the input
---@param company integer
function waits_for_isolation(name, company) end

---The input is a request from outside, such as a client's. It ends when failures end, so no answer
---about progress rests on it.
---@param name string the input
function no_help(name) end

---What the members are in the first state: function(me) ... end assigns them, and may read `me.id`.
---@param assign function
function initially(assign) end

---Whether a live node could be elected by itself and its `company`, the list of the other live nodes
---that it is linked with both ways: function(a, company) ... end. Questions about progress apply
---only where some node could. Without it that takes a majority of all nodes.
---@param condition function
function electable(condition) end

---What others notice of a live node: false for no signal, true, a number or a term.
function signal(me) end

---Whose signals a node listens to, and from which one on.
function heeds(me) end

-- ---- what must hold

---What is true of all choices of different nodes: function(a, b) ... end. A last parameter that is
---called `others` is the list of all other nodes; alone, that of all. After the nodes, `m` is a message in flight, each of
---them, with `type`, `from` and `to`. Beside its members a node has `id`, `up`, its history,
---and `a:reaches(b)`: whether the link works in this direction. A service is read by its name.
---@param name string
---@param sentence string
---@param condition function
---@param source? string
function invariant(name, sentence, condition, source) end

---What is true of a node around each step that changes something which the function reads of it:
---function(before, after) ... end.
function step_invariant(name, sentence, condition, source) end

---What is true of some nodes in some state.
function reachable(name, sentence, condition, source) end

---What must be possible for an invariant to say anything: premise("vote_once", "a node has voted",
---function(a) return a.voted_for ~= none end). Where it never comes about, the property is not met.
---@param name string of the invariant, which stands above
---@param sentence string
---@param condition function
function premise(name, sentence, condition) end

---Refuses settings that make no sense together: if settings.quorum > servers then refuse("...") end.
---@param sentence string what is wrong, and what is accepted
function refuse(sentence) end

---What can follow from every state, asked of a reachable property: question("leader_possible",
---"a leader can always come about", "always possible: leader"). A check asks it by its name; what else
---`asks` can be is in docs/models.md#other-goals.
---@param name string
---@param sentence string
---@param asks string
---@param source string?
function question(name, sentence, asks, source) end

-- ---- values

servers = 3       -- how many nodes there are
all_nodes = nil   -- the set of them
none = nil        -- no node
n1 = nil          -- the nodes by name, as many as there are
n2 = nil
n3 = nil
nobody = nil      -- the empty set of nodes
term_0 = nil      -- the term in which all begin
max_term = nil    -- the last one; `term + 1` beyond it makes the event impossible
guards = {}       -- guards.NAME: whether it is on
settings = {}     -- settings.NAME: its value

---Who leads where terms go round: n1 in term 1, n2 in term 2.
function turn_of(term) end

no_entries = nil  -- the empty log

---An entry of a log. `#log` and `log[k]` ask a log, `log + entry` makes a longer one, `log:first(k)` and
---`log:after(k)` make a part of it; `log:last_term()` is that of its last entry.
function entry(term, writer) end

---The next node in a ring.
function after(node) end

---The node that `node` follows in such a ring.
function before(node) end

---The members of a set, ascending: for node in each(me.votes) do ... end. A set also has
---`#set`, `set + node`, `set - node`, `a & b`, `set:has(node)` and `set:first()`.
function each(set) end

---The elements of a list: for k, one in ipairs(list) do ... end.
function ipairs(list) end

---The entries of a table, in an order that is the same in every run: numbers first, then texts.
function pairs(entries) end

---What Lua has for functions with `...`: select("#", ...) and select(k, ...).
function select(k, ...) end

---How many of a list or of a set fulfil a condition: count(others, function(b) return b.up end).
function count(list, condition) end

function max(...) end
function min(...) end
