// Protocol files whose nodes differ from the start, and what their properties may read.
#include <doctest/doctest.h>

#include "tests/cli/answer_rows.h"
#include "tests/cli/json_run.h"

namespace scrutineer::test {

TEST_CASE("protocol roles: a member begins with a value of its node, and a crash resets it") {
  const std::string rules = R"(protocol("first", "n1 leads at first")
persistent { founder = flag }
volatile { leads = flag }
function input.Resign(me) needs(me.leads) me.leads = false end
initially(function(me) me.founder, me.leads = me.id == n1, me.id == n1 end)
)";
  const std::string named =
      R"(invariant("i", "s", function(a) return a.founder == (a.id == n1) end))";
  const std::string down = R"(invariant("i", "s", function(a) return a.up or not a.leads end))";
  const std::string none = R"(invariant("i", "s", function(a) return not a.leads end))";
  check_rows(rules, {{named, {"check", "--set", "max_crashes=1"}, "HOLDS"},
                     {down, {"check", "--set", "max_crashes=1"}, "HOLDS"},
                     {none, {"check"}, "VIOLATED: i in 0 steps"},
                     {named + " initially(function(me) end)", {"check"}, "rows.lua:6"}});
  check_rows(
      "protocol('bad', 's') volatile { count = up_to(2) } function input.Go(me) end\n"
      "invariant('i', 's', function(a) return true end)\n",
      {{"initially(function(me) me.count = 3 end)", {"check"}, "rows.lua:3"},
       {"initially(function(me) me.count = max_term end)", {"check"}, "cannot read max_term"},
       {"initially(3)", {"check"}, "rows.lua:3"}});
}

TEST_CASE("protocol roles: properties and questions read a service") {
  const std::string file = SCRUTINEER_SOURCE_DIR "/tests/cli/protocols/service-in-property.lua";
  CHECK(run_inside({"check", file}).exit_status == 0);
  CHECK(run_inside({"check", file, "--reaches", "lock.holder == n3"}).exit_status == 0);
  const ProgramResult held = run_inside({"check", file, "--holds", "lock.holder ~= n2"});
  CHECK(held.exit_status == 1);
  CHECK(has(held.out, "Take(n2)"));
  CHECK(has(run_inside({"check", file, "--holds", "not a.leads", "--show", "lock"}).out,
            "{holder n1}"));
  CHECK(run_inside({"possible", file, "--reaches", "lock.holder == n3"}).exit_status == 1);
  CHECK(run_inside({"possible", file, "--reaches", "lock.holder ~= none"}).exit_status == 0);
}

TEST_CASE("protocol roles: a signal depends on who gives it") {
  const std::string rules = R"(protocol("heard", "only n1 is heard")
usual { timeouts = "suspect" }
volatile { stands = flag }
function input.Stand(me) me.stands = true end
waits_for_silence("Stand", "n1")
function signal(me) return me.id == n1 end
function heeds(me) return all_nodes - me.id end
invariant("only_n1", "only n1 stands", function(a) return a.id == n1 or not a.stands end)
)";
  check_rows(rules, {{"", {"check"}, "HOLDS"},
                     {"", {"check", "--set", "max_crashes=1"}, "only_n1 in 2 steps"}});
}

TEST_CASE("protocol roles: no answer about progress rests on an input that is no help") {
  const std::string rules = R"(protocol("client", "a request wakes a node, or upsets it")
volatile { awake = flag }
function input.Idle(me) needs(false) end
waits_for_silence("Idle", "nobody")
function signal(me) return false end
function input.Request(me) me.awake = not me.awake end
reachable("awake", "a node is awake", function(a) return a.awake end)
)";
  const std::string wake = "function input.Wake(me) me.awake = true end ";
  check_rows(rules, {{"", {"possible"}, "HOLDS"},
                     {"no_help('Request')", {"possible"}, "in 0 steps"},
                     {"no_help('Request')", {"possible"}, "it is declared no_help"},
                     {wake, {"settle"}, "VIOLATED"},
                     {wake + "no_help('Request')", {"settle"}, "HOLDS"},
                     {"no_help('Reqest')", {"possible"}, "Reqest"}});
}

TEST_CASE("protocol roles: the protocol says where somebody could be elected") {
  const std::string rules = R"(protocol("sole", "n1 is the only voter")
volatile { leads = flag }
function input.Lead(me) needs(me.id == n1) me.leads = true end
waits_for_silence("Lead", "nobody")
function signal(me) return false end
reachable("leader", "a live node leads", function(a) return a.up and a.leads end)
)";
  const std::string voter = "electable(function(a, company) return a.id == n1 end)";
  for (const std::vector<std::string>& words :
       {words_of("settle --set max_crashes=1"),
        words_of("possible --no-repairs --set max_crashes=1")}) {
    check_rows(rules, {{"", words, "VIOLATED"}, {voter, words, "HOLDS"}});
  }
}

TEST_CASE("protocol roles: a sole voter takes part though nobody hears it") {
  const std::string rules = R"(protocol("sole", "n1 is the only voter")
usual { servers = 2, max_crashes = 1, timeouts = "suspect" }
volatile { leads = flag }
message "Ask" {}
message "Yes" {}
function receive.Ask(me, m) send(m.from, Yes {}) end
function receive.Yes(me, m) me.leads = true end
function input.Wait(me) needs(false) end
waits_for_silence("Wait", "nobody")
function signal(me) return false end
reachable("leader", "a live node leads", function(a) return a.up and a.leads end)
)";
  const std::string voter = " electable(function(a, company) return a.id == n1 end)";
  const std::string alone = "function input.Lead(me) needs(me.id == n1) me.leads = true end";
  const std::string asks =
      "function input.Lead(me) needs(me.id == n1 and not me.leads) send(n2, Ask {}) end";
  for (const char* line : {"settle", "settle --fairness delivery,timers"}) {
    check_rows(rules, {{alone + voter, words_of(line), "HOLDS"},
                       {asks + voter, words_of(line), "VIOLATED"},
                       {alone + " electable(function(a, company) return false end)", words_of(line),
                        "EXPECTATION NOT MET"}});
  }
}

TEST_CASE("protocol roles: a variant says that a question holds") {
  const std::string rules = R"(protocol("once", "nodes lead once")
guard("again", "a node may lead again")
volatile { role = one_of("new", "leader", "old") }
function input.Lead(me) needs(me.role == "new" or guards.again) me.role = "leader" end
function input.Resign(me) needs(me.role == "leader") me.role = "old" end
reachable("leader", "a node leads", function(a) return a.role == "leader" end)
question("q", "a leader stays possible", "always possible: leader")
)";
  const auto status = [&](const std::string& variant) {
    const TemporaryFolder folder;
    return run_inside({"suite", folder.write("once.lua", rules + variant)}).exit_status;
  };
  CHECK(status("variant('v', 's', {}, 'q', 'holds')") == 0);
  CHECK(status("variant('v', 's', { again = false }, 'q', 'holds')") == 3);
  const TemporaryFolder folder;
  const std::string file = folder.write("v.lua", rules + "variant('v', 's', {}, 'q', 'holds')");
  CHECK(has(run_inside({"check", file + ":v"}).out, "add --property q"));
  CHECK(!has(run_inside({"check", file + ":v", "--property", "q"}).out, "add --property"));
  CHECK(status("variant('v', 's', {}, nil, 'holds')") == 65);
}

TEST_CASE("protocol roles: a property may fail in a state that only the explanation tries") {
  const std::string rules = R"(protocol("pair", "a count and a list grow together")
persistent { size = up_to(2), list = list_of(flag, 2) }
function input.Add(me) needs(me.size < 2) me.size, me.list = me.size + 1, me.list + true end
invariant("short", "no list is full", function(a)
  local quotient = 1 // (1 + #a.list - a.size) // (1 + a.size - #a.list)
  return #a.list + a.size < 3 + quotient
end)
)";
  check_rows(rules, {{"", {"check"}, "VIOLATED: short in 2 steps"}});
}

}  // namespace scrutineer::test
