// Protocols whose closure is too large, or has failures that no run reaches.
#include <doctest/doctest.h>

#include "tests/cli/json_run.h"

namespace scrutineer::test {
namespace {

std::string learned_file(const std::string& name) {
  return SCRUTINEER_SOURCE_DIR "/tests/checks/learned/" + name + ".lua";
}

// In the duplicating network the one answer comes twice.
const std::string answered_twice = learned_file("never-meets") + " --set network=duplicating";

}  // namespace

TEST_CASE("large protocols: few states with a huge closure hold") {
  const auto result = check_json(learned_file("counters") + " --no-reduction");
  CHECK(result["verdict"] == "holds");
  CHECK(result["distinct"] == 969);
  CHECK(result["tables"]["form"] == "learned");
  const ProgramResult reduced = run_line("check " + learned_file("counters"));
  CHECK(reduced.exit_status == 0);
  CHECK(has(reduced.out, "rows, learned in "));
  CHECK(has(reduced.out, "reductions symmetry (dead-parts off: "));
}

TEST_CASE("large protocols: a failure for a pair that never meets is nothing") {
  CHECK(property_in(check_json(learned_file("never-meets")), "answered")["length"] == 3);
  const auto result = check_json(learned_file("never-meets-members") +
                                 " --set guards.no_campaign_while_unapplied=false --servers 3");
  CHECK(result["stop"] == "exhausted");
}

TEST_CASE("large protocols: a failure that a run reaches has its line and a shortest way") {
  const std::string asked = answered_twice + " --holds a.open<2";
  for (const std::string& line :
       {"check " + asked, "check --dry-run " + asked, "possible " + answered_twice}) {
    CAPTURE(line);
    const ProgramResult result = run_line(line);
    CHECK(result.exit_status == 65);
    CHECK(has(result.err, "never-meets.lua:8"));
    CHECK(has(result.err,
              "a shortest way there: Ask(n1), ReceiveAsk(n1>n2), ReceiveAnswer(n2>n1)\n"));
  }
}

TEST_CASE("large protocols: a failure beside a violation has its way too") {
  const TemporaryFolder folder;
  const std::string file = folder.write("both.lua", R"(
protocol("both", "the second step fails at one node, and violates at the other")
usual { servers = 2 }
persistent { x = up_to(1) }
function input.Up(me) me.x = me.x + 1 end
invariant("alone", "one node is up", function(a, b) return a.x + b.x < 2 end)
)");
  const ProgramResult result = run_inside({"check", file});
  CHECK(result.exit_status == 65);
  CHECK(has(result.err, "a shortest way there: Up(n1)\n"));
}

TEST_CASE("large protocols: a handler that fails does not hide the other actions") {
  const TemporaryFolder folder;
  const std::string file = folder.write("steps.lua", R"(
protocol("steps", "up and down, but not too far up")
usual { servers = 2 }
persistent { x = up_to(2) }
function input.Up(me) me.x = me.x + 1 end
function input.Down(me) needs(me.x > 0) me.x = me.x - 1 end
invariant("low", "x is low", function(a) return a.x < 3 end)
)");
  const std::string top = folder.path() + "/top.json";
  const std::string back = folder.path() + "/back.json";
  const ProgramResult walk = run_inside(
      {"explore", file}, "Up(n1)\nUp(n1)\nsave " + top + "\nUp(n1)\nDown(n1)\nsave " + back + "\n");
  CHECK(has(walk.out, "   2  Down(n1)\n   !  Up(n1) fails: "));
  CHECK(has(walk.out, "step 3: Down(n1)\n  n1 x 1\n"));
  CHECK(run_inside({"replay", back}).exit_status == 0);
  CHECK(has(run_inside({"why-not", top, "Down(n1)"}).out, "Down(n1) is enabled after step 2"));
  const ProgramResult failing = run_inside({"why-not", top, "Up(n1)"});
  CHECK(failing.exit_status == 65);
  CHECK(has(failing.err, "steps.lua:5: 3 is beyond the bound"));
}

TEST_CASE("large protocols: a failure of the repaired rules does not hide a trap or a loop") {
  const TemporaryFolder folder;
  const std::string file = folder.write("stuck.lua", R"(
protocol("stuck", "a node may give up for good")
usual { servers = 2 }
guard("retries", "a node that gave up tries again")
volatile { gave_up = flag, done = flag, tries = up_to(1) }
function input.GiveUp(me) needs(not me.done) me.gave_up = true end
function input.Finish(me)
  needs(not me.gave_up or guards.retries)
  if me.gave_up then me.tries = 2 end
  me.done = true
end
reachable("finished", "a node is done", function(a) return a.done end)
)");
  for (const std::string command : {"possible ", "settle --fairness delivery,timers "}) {
    CAPTURE(command);
    CHECK(run_line(command + file + " --set guards.retries=false").exit_status == 1);
    CHECK(has(run_line(command + file).err, "stuck.lua:9: 2 is beyond the bound"));
  }
}

TEST_CASE("large protocols: endless loops for many pairs that never meet are not all waited for" *
          doctest::test_suite("unsanitized")) {
  const TemporaryFolder folder;
  const std::string file = folder.write("echo.lua", R"(
protocol("echo", "n1 counts, and never hears a number from the future")
usual { servers = 2 }
persistent { x = up_to(30) }
message "Count" { v = up_to(30) }
function input.Go(me)
  needs(me.id == n1 and me.x < 30)
  me.x = me.x + 1
  send(n2, Count { v = me.x })
end
function receive.Count(me, m)
  if me.id == n2 and m.v == me.x + 1 then me.x = m.v send(n1, Count { v = m.v }) end
  local is_ahead = me.id == n1 and m.v > me.x
  while is_ahead do end
end
invariant("low", "x is low", function(a) return a.x <= 30 end)
)");
  const auto result = check_json(file);
  CHECK(result["verdict"] == "holds");
  CHECK(result["distinct"] == 31 * 32 / 2);
  CHECK(result["tables"]["form"] == "none");
}

TEST_CASE("large protocols: no search carries a message that has no queue") {
  const TemporaryFolder folder;
  const std::string file = folder.write("self.lua", R"(
protocol("self", "talks to itself")
usual { network = "fifo" }
volatile { heard = flag }
message "Word" {}
function input.Talk(me) send(me.id, Word {}) end
function receive.Word(me, m) me.heard = true end
invariant("deaf", "nobody hears", function(a) return not a.heard end)
)");
  for (const char* const command : {"check", "hunt", "simulate"}) {
    const ProgramResult result = run_inside({command, file});
    CHECK_MESSAGE(result.exit_status == 65, command);
    CHECK(has(result.err, "has no queue to itself"));
  }
}

TEST_CASE("large protocols: a dry run says what it tried") {
  const auto tried = [](const std::string& words) {
    const ProgramResult result = run_line("check --dry-run " + words);
    CHECK(result.exit_status == 0);
    return result.out;
  };
  CHECK(has(tried("raft"), "on every local state and event that might meet"));
  CHECK(has(tried(learned_file("never-meets")), "wherever a run reaches it"));
  CHECK(has(tried(learned_file("never-meets")), "with one crash a rule would fail: "));
  CHECK(
      has(tried("raft --servers 2 --max-term 7 --set max_entries=3"), "one may still fail later"));
}

TEST_CASE("large protocols: more than 65,535 messages do not wrap") {
  const auto result = check_json(learned_file("many-messages") +
                                 " --servers 2 --set network=fifo --set max_queue=1");
  CHECK(property_in(result, "never")["length"] == 5);
}

TEST_CASE("large protocols: states of more than 1,024 bits are searched without tables" *
          doctest::test_suite("unsanitized")) {
  const TemporaryFolder folder;
  const std::string file = folder.write("flood.lua", R"(
protocol("flood", "n1 may send any of 1,200 numbers, once")
usual { servers = 2 }
volatile { done = flag, last = flag }
message "Say" { x = up_to(39), y = up_to(29) }
function input.Say(me)
  needs(me.id == n1 and not me.done)
  me.done = true
  for x = 0, 39 do for y = 0, 29 do send(n2, Say { x = x, y = y }) end end
end
function receive.Say(me, m) me.last = m.x == 39 and m.y == 29 end
invariant("early", "nobody hears the last", function(a) return not a.last end)
)");
  const auto result = check_json(file + " --continue");
  CHECK(result["tables"]["form"] == "none");
  CHECK(result["levels"] == nlohmann::json{1, 1, 1});
  CHECK(result["generated"] == 1 + 2 * 1200);
  CHECK(result["reductions"].empty());
  CHECK(property_in(result, "early")["length"] == 2);
  const ProgramResult question = run_line("possible " + file + " --reaches a.last");
  CHECK(question.exit_status == 2);
  CHECK(has(question.out, "a question about liveness needs tables, and there are more than 1024"));
}

TEST_CASE("large protocols: a check at a limit says what is exact, what grows and what to do" *
          doctest::test_suite("unsanitized")) {
  const std::string line = learned_file("slow-start-values") + " --max-states 3000";
  const ProgramResult result = run_line("check " + line);
  CHECK(result.exit_status == 2);
  CHECK(has(result.out, "are exact\n"));
  CHECK(has(result.out, "growth      is fastest in the member "));
  CHECK(has(result.out, "the command hunt"));
  const auto one = check_json(line + " --threads 1");
  CHECK(one["distinct"] == 3000);
  CHECK(one["exact_depth"] == one["depth"].get<int>() - 1);
  CHECK(one["levels"] == check_json(line + " --threads 3")["levels"]);
}

TEST_CASE("large protocols: limits end the making of tables" * doctest::test_suite("unsanitized")) {
  const std::string logs = "raft --set max_entries=2 --no-reduction";
  for (const auto& [limit, stop] :
       {std::pair(" --max-memory 1M", "memory"), {" --time-limit 1ms", "time"}}) {
    const auto result = check_json(logs + limit);
    CHECK(result["stop"] == stop);
    CHECK(result["distinct"] > 0);
    CHECK(result["seconds"] > 0);
  }
}

TEST_CASE("large protocols: settings that cannot work are refused") {
  const ProgramResult result =
      run_line("possible " + learned_file("late-refusal") + " --servers 2 --set max_lag=3");
  CHECK(result.exit_status == 65);
  CHECK(has(result.err, "accepted: duplicating"));
}

TEST_CASE("large protocols: the widest rows of the specification are searched" *
          doctest::test_suite("unsanitized")) {
  for (const std::string row : {"--max-term 3 --set guards.check_log=last-index",
                                "--max-term 5 --set guards.check_reply_term=false",
                                "--max-term 3 --servers 5 --set guards.check_reply_term=false"}) {
    CAPTURE(row);
    const auto result = check_json("raft --set max_entries=2 --max-states 2000 " + row);
    CHECK(result["stop"] == "states");
    CHECK(result["distinct"] == 2000);
  }
}

TEST_CASE("large protocols: checkpoints and the cache work on learned tables") {
  const TemporaryFolder folder;
  const std::string job = folder.path() + "/job";
  const std::string file = folder.write("counters.lua", read_file(learned_file("counters")));
  CHECK(run_line("check " + file + " --no-reduction --max-states 500 --checkpoint " + job)
            .exit_status == 2);
  const ProgramResult resumed = run_line("resume " + job + " --max-states none");
  CHECK(resumed.exit_status == 0);
  CHECK(has(resumed.out, "969 distinct"));
  CHECK_FALSE(has(resumed.err, "cannot be used"));

  const std::string suite = folder.write("gate.toml", "[[run]]\nprotocol = \"counters.lua\"\n");
  const auto run = [&] {
    const std::string cache = " --cache " + folder.path() + "/cache";
    const std::string json = folder.path() + "/suite.json";
    CHECK(run_line("suite " + suite + cache + " --quiet --json " + json).exit_status == 0);
    return parse_json(read_file(json))["runs"][0];
  };
  const auto first = run();
  const auto second = run();
  CHECK(first["is_cached"] == false);
  CHECK(second["is_cached"] == true);
  CHECK(second["result"]["reductions"] == nlohmann::json{"symmetry"});
}

}  // namespace scrutineer::test
