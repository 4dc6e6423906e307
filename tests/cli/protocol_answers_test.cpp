// What a check of a protocol file answers, however its rules and properties are written.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "tests/cli/answer_rows.h"
#include "tests/run_program.h"

namespace scrutineer::test {

TEST_CASE("protocol answers: links are seen, whatever else the text of a property has") {
  const std::string rules = R"(protocol("leads", "nodes lead")
volatile { leads = flag, heard = by_node(flag), claims = list_of(node_or_none, 1) }
function input.Stand(me) me.leads = true end
local links = { both = function(a, b) return a:reaches(b) and b:reaches(a) end }
)";
  const std::string begin =
      "invariant('one', '-', function(a, b) return not (a.leads and b.leads and ";
  const std::string violated = "VIOLATED: one in 2 steps";
  check_rows(
      rules,
      {{begin + "a:reaches(b)) end)", {"check"}, violated},
       {begin + "links.both(a, b)) end)", {"check"}, violated},
       {begin + "a:reaches(b)) end)  -- see [1]", {"check"}, violated},
       {begin + "a:reaches(b) and not a.heard[b.id]) end)", {"check"}, violated},
       {begin + "a:reaches(b) and #a.claims == 0 and ({ true })[1]) end)", {"check"}, violated},
       {"invariant('one', '-', function(a) return not a['le' .. 'ads'] end)",
        {"check"},
        "VIOLATED: one in 1 step"},
       {"local asked = { 'leads' } "
        "invariant('one', '-', function(a) return not a[asked[1]] end)",
        {"check"},
        "VIOLATED: one in 1 step"}});
}

TEST_CASE("protocol answers: a step invariant is asked of steps that change what it reads") {
  const std::string rules = R"(protocol("steps", "one thing changes")
persistent { f = flag, heard = by_node(flag) }
function input.Change(me) me.f = true end
)";
  const std::string begin = "step_invariant('own', '-', function(before, after) return ";
  check_rows(rules,
             {{begin + "after.heard[after.id] end)", {"check"}, "HOLDS"},
              {begin + "after.heard[after.id] end)  -- of f", {"check"}, "HOLDS"},
              {begin + "after.heard[after.id] or after.f == before.f end)",
               {"check"},
               "VIOLATED: own in 1 step"},
              {"step_invariant('own', '-', function(before, after) local f = before.heard "
               "return after.heard == f and false end)",
               {"check"},
               "HOLDS"},
              {"volatile { w = one_of('f', 'g') } "
               "step_invariant('own', '-', function(before, after) "
               "return before[before.w] == after[after.w] end)",
               {"check"},
               "VIOLATED: own in 1 step"},
              {"step_invariant('own', '-', function(before, after) "
               "return before['' .. 'f'] == after['' .. 'f'] end)",
               {"check"},
               "VIOLATED: own in 1 step"},
              {"volatile { l = list_of(flag, 1) } "
               "function input.Add(me) needs(#me.l == 0) me.l = me.l + true end "
               "step_invariant('own', '-', function(before, after) return before.l == after.l "
               "end)",
               {"check"},
               "VIOLATED: own in 1 step"}});
}

// Each name stands in the text, and is that of a member that changes; what is read of it does not.
TEST_CASE("protocol answers: what only looks like a member is not read") {
  const std::string rules = R"(protocol("names", "one thing changes")
volatile { k = flag, own = record_of { k = flag }, log = list_of(record_of { k = flag }, 1) }
function input.Change(me) me.k = true end
local limits = { k = 1 }
)";
  for (const std::string answer :
       {"after.own.k", "limits.k > 1", "({ k = false }).k", "after.id == none", "#after.log > 0",
        "#after.log > 0 and after.log[1].k"}) {
    check_rows(rules, {{"step_invariant('own', '-', function(before, after) return " + answer +
                            " end) invariant('k', '-', function(a) return a.k or true end)",
                        {"check"},
                        "HOLDS: own, k"}});
  }
}

TEST_CASE("protocol answers: a table of the file may tell nodes apart") {
  check_rows(R"(protocol("ranks", "nodes have ranks")
volatile { leads = flag }
function input.Lead(me) me.leads = true end
local rank = { [n1] = 1, [n2] = 2, [n3] = 3 }
)",
             {{"invariant('first', '-', function(a) return not a.leads or rank[a.id] < 3 end)",
               {"check"},
               "VIOLATED: first in 1 step"}});
}

TEST_CASE("protocol answers: a premise about messages is met where one is in flight") {
  check_rows(R"(protocol("sent", "nobody minds")
persistent { f = flag }
message "Note" {}
function input.Send(me) needs(not me.f) me.f = true broadcast(Note {}) end
function receive.Note(me, m) end
invariant("up", "nodes are up", function(a) return a.up end)
)",
             {{"premise('up', 'a note is in flight', function(m) return m.type == 'Note' end)",
               {"check"},
               "HOLDS"}});
}

TEST_CASE("protocol answers: a message that nobody takes is in flight all the same") {
  check_rows(
      R"(protocol("sent", "nobody listens")
persistent { f = flag }
message "Note" { true_one = flag }
function input.Send(me) needs(not me.f) me.f = true broadcast(Note { true_one = true }) end
function receive.Note(me, m) needs(m.from == me.id) end
)",
      {{"invariant('true', '-', function(m) return m.true_one end)", {"check"}, "HOLDS: true"},
       {"invariant('own', '-', function(a, m) return a.f or not m.true_one end)",
        {"check"},
        "VIOLATED: own in 1 step"}});
}

TEST_CASE("protocol answers: a variant falls in as many steps as its author says, also in none") {
  const std::string rules = R"(protocol("step", "a node goes")
volatile { gone = flag }
function input.Go(me) needs(not me.gone) me.gone = true end
invariant("still", "nobody goes", function(a) return not a.gone end)
)";
  const auto variant = [](const std::string& length) {
    return "variant('goes', '-', { servers = 2 }, 'still', " + length + ")";
  };
  check_rows(rules, {{variant("1"), {"suite", "--no-cache"}, "2 runs: 1 passed, 1 failed"},
                     {variant("0"), {"suite", "--no-cache"}, "expected violated in 0 steps"},
                     {variant("-1"), {"check"}, "is a number of steps, 0 or more"}});
}

TEST_CASE("protocol answers: terms are there wherever something has them") {
  const std::string rules = R"(protocol("terms", "terms are remembered")
volatile { done = flag }
)";
  check_rows(rules, {{"history('led') "
                      "function input.Lead(me) me.done = true record(term_0 + 1) end "
                      "invariant('none_led', '-', function(a) return #a.led == 0 end)",
                      {"check"},
                      "VIOLATED: none_led in 1 step"},
                     {"volatile { log = log } "
                      "function input.Write(me) needs(#me.log == 0) "
                      "me.log = me.log + entry(term_0 + 1, me.id) end "
                      "invariant('empty', '-', function(a) return #a.log == 0 end)",
                      {"check"},
                      "VIOLATED: empty in 1 step"}});
}

TEST_CASE("protocol answers: values by node are told with their nodes") {
  check_rows(R"(protocol("heard", "nodes hear each other")
volatile { heard = by_node(up_to(3)), last = list_of(node_or_none, 2) }
function input.Hear(me, peer)
  needs(me.heard[peer] < 2)
  me.heard = me.heard:with(peer, me.heard[peer] + 1)
  me.last = { peer }
end
)",
             {{"invariant('deaf', '-', function(a) return a.heard[n3] == 0 or a.heard[n2] < 2 end)",
               {"check"},
               "heard {n2:2, n3:1}, last n3"}});
}

TEST_CASE("protocol answers: a step is told with the whole of a member, before and after") {
  check_rows(R"(protocol("votes", "votes get better")
volatile { vote = record_of { who = node_or_none, n = up_to(2) }, other = up_to(1) }
function input.Good(me) needs(me.vote.n == 0) me.vote = { who = me.id, n = 2 } end
function input.Bad(me) needs(me.vote.n == 2) me.vote = { who = n3, n = 1 } me.other = 1 end
)",
             {{"step_invariant('grows', '-', "
               "function(before, after) return after.vote.n >= before.vote.n end)",
               {"check"},
               "became {who n3, n 1} at step 2"}});
}

TEST_CASE("protocol answers: an input that waits for isolation says with whom a node is linked") {
  const TemporaryFolder folder;
  const std::string file = folder.write("alone.lua", R"(protocol("alone", "a node steps down")
volatile { down = flag }
function input.StepDown(me) needs(not me.down) me.down = true end
waits_for_isolation("StepDown", 2)
reachable("stepped_down", "a node has stepped down", function(a) return a.down end)
)");
  const std::string trace = folder.path() + "/alone.json";
  const std::vector<std::string> check = {"check",   file,         "--set",   "timeouts=suspect",
                                          "--set",   "max_cuts=1", "--trace", trace,
                                          "--quiet", "--reaches",  "a.down"};
  CHECK(run_inside(check).exit_status == 0);
  const std::string told = run_inside({"why-not", trace, "--step", "0", "StepDown(n1)"}).out;
  CHECK_MESSAGE(told.find("n1 is linked with 3 live servers, itself included: not fewer than 2") !=
                    std::string::npos,
                told);
}

TEST_CASE("protocol answers: a variant may be one in which nothing comes about") {
  check_rows(R"(protocol("idle", "somebody leads")
guard("may_lead", "a node may lead")
volatile { leads = flag }
function input.Lead(me) needs(guards.may_lead) me.leads = true end
reachable("led", "somebody leads", function(a) return a.leads end)
)",
             {{"variant('nobody-leads', 'no node may lead', { may_lead = false }, 'led')",
               {"suite", "--no-cache"},
               "2 runs: 2 passed"}});
}

TEST_CASE("protocol answers: a variant passes where other properties fall with the one it names") {
  check_rows(R"(protocol("pair", "nobody is on")
guard("safe", "nobody switches itself on")
volatile { on = flag, bright = flag }
function input.Switch(me) needs(not guards.safe and not me.on) me.on, me.bright = true, true end
invariant("all_off", "nobody is on", function(a) return not a.on end)
invariant("all_dark", "nobody is bright", function(a) return not a.bright end)
)",
             {{"variant('unsafe', 'all go on', { safe = false }, 'all_dark')",
               {"suite", "--no-cache"},
               "2 runs: 2 passed"}});
}

TEST_CASE("protocol answers: a timer that waits says for what") {
  check_rows(R"(protocol("silence", "at most one node leads")
usual { timeouts = "suspect", max_cuts = 1 }
volatile { leads = flag("follower", "leader") }
function input.Lead(me) needs(not me.leads) me.leads = true end
waits_for_silence("Lead", "leader")
function signal(me) return me.leads end
invariant("one", "one leads", function(a, b) return not (a.leads and b.leads) end)
)",
             {{"", {"check"}, "at step 3 because not me.leads and n3 hears no leader."}});
}

TEST_CASE("protocol answers: a property knows the settings that are chosen") {
  const std::string rules = R"(protocol("limits", "nodes count")
setting("limit", 2, 2, "how far a node may count")
guard("bounded", "no node counts beyond the limit")
volatile { k = up_to(2) }
local limit = settings.limit
function input.Up(me) needs(me.k < 2) me.k = me.k + 1 end
)";
  for (const std::string answer :
       {"a.k <= limit", "a.k <= settings.limit", "a.k <= settings.limit or not guards.bounded"}) {
    const std::string property = "invariant('within', '-', function(a) return " + answer + " end)";
    check_rows(rules, {{property, {"check"}, "HOLDS: within"},
                       {property, {"check", "--set", "limit=1"}, "VIOLATED: within in 2 steps"}});
  }
  check_rows(rules, {{"", {"check", "--set", "limit=1", "--holds", "a.k <= limit"}, "in 2 steps"}});
}

TEST_CASE("protocol answers: a fault of a step invariant is told, whatever it has read") {
  check_rows(R"(protocol("faults", "a typo")
volatile { k = flag }
function input.Up(me) me.k = true end
local rules = { stays = function(x, y) return x.k == y.k end }
)",
             {{"step_invariant('stay', '-', function(before, after) "
               "return rules.stay(before, after) end)",
               {"check"},
               "the value is nil, so it cannot be called"},
              {"invariant('up', '-', function(a) return a.up end)",
               {"check", "--holds", "before == after"},
               "nodes are compared by their names"}});
}

TEST_CASE("protocol answers: words that are chosen are keys, and guards decide a property") {
  check_rows(
      R"(protocol("modes", "one leads")
setting("mode", { "strict", "lax" }, "how many may lead")
guard("calm", "nobody leads twice")
volatile { leads = flag, k = up_to(2) }
local free = ({ lax = true })[settings.mode] or false
function input.Lead(me, peer) needs(free or me.id == n1) me.leads = true end
function input.Up(me) needs(me.k < 2) me.k = me.k + 1 end
invariant("one", "one leads", function(a, b) return not (a.leads and b.leads) end)
invariant("few", "k is small", function(a) return a.k < 2 or guards.calm end)
)",
      {{"", {"check"}, "HOLDS: one, few"},
       {"", {"check", "--set", "mode=lax", "--property", "one"}, "VIOLATED: one in 2 steps"},
       {"", {"check", "--set", "guards.calm=false"}, "With calm on, the same steps are possible"},
       {"if settings.mode == 'laxx' then free = true end",
        {"check"},
        "unknown word here 'laxx', did you mean 'lax'?"}});
}

TEST_CASE("protocol answers: a condition belongs to the rule that asks for it") {
  const TemporaryFolder folder;
  const std::string file = folder.write("odd.lua", R"(protocol("odd", "one leads")
volatile { leads = flag, x = up_to(2) }
local function is_odd(node)
  if node == n1 then return true end
  return node == n3
end
function input.Go(me)
  needs((me.x == 0 or me.x == 1) and is_odd(me.id))
  me.leads = true
end
invariant("idle", "nobody leads", function(a) return not a.leads end)
)");
  const std::string trace = folder.path() + "/odd.json";
  CHECK(run_inside({"check", file, "--trace", trace, "--quiet"}).exit_status == 1);
  const std::string told = run_inside({"why-not", trace, "--step", "0", "Go(n2)"}).out;
  const std::size_t condition = told.find("(me.x == 0 or me.x == 1)");
  CHECK_MESSAGE(condition < told.find("\n  is_odd(me.id)"), told);
  CHECK_MESSAGE(told.find("line 4: node == n1") > condition, told);
}

}  // namespace scrutineer::test
