// The runtime of ordinary Go, on the small nodes of tests/go/odd: races, state, calls, refusals.
#include <doctest/doctest.h>

#include <filesystem>

#include "tests/cli/go_run.h"
#include "tests/cli/node_run.h"
#include "tests/skipping.h"

namespace scrutineer::test {

TEST_CASE("go: each kind of race needs one delay, and its trace names the place") {
  if (!has_tool("go")) return;
  const std::vector<std::pair<std::string, std::string>> races = {
      {"go", odd_line("races.go", "isReady = true") + " is preempted before it begins"},
      {"lock", "is preempted before the lock at races.go:"},
      {"send", "is preempted before the send at races.go:"},
      {"select", "the select at " + odd_line("races.go", "select {") + " takes another"},
      {"timer", "(1m0s) fires before the timer of"},
      {"quiet timer", "(1m0s) does not fire yet"},
      {"handler sleeps", "woken by the timer of " + odd_line("calls.go", "time.Millisecond")}};
  for (const auto& race : races) {
    const auto& [name, note] = race;
    CAPTURE(race.first);
    const int servers = name.find(' ') == std::string::npos ? 1 : 2;
    expect(check_odd(name, never_bad, servers), 0, {"max_preemptions 0 leaves out the races"});
    expect(check_odd(name, never_bad + "--set max_preemptions=1", servers), 1,
           {note, "a preemption (step "});
  }
}

TEST_CASE("go: a counterexample says whether it needs a pause, and the exact clock has none") {
  if (!has_tool("go")) return;
  expect(check_odd("pause", never_bad), 1,
         {"This run needs a pause (step 1: a stalled node), but no preemption (a race inside a "
          "node) and no duplicate message."});
  expect(check_odd("pause", never_bad + "--set clock=exact"), 0, {"clock exact"});
  expect(check_odd("local", never_bad), 1,
         {"This run needs no pause (a stalled node), no preemption (a race inside a node) and no "
          "duplicate message."});
}

TEST_CASE("go: a cycle of locks, a panic and a fatal log are findings with the user's lines") {
  if (!has_tool("go")) return;
  const std::string asked = "--property no_panic";
  expect(check_odd("deadlock", asked), 1,
         {"deadlock: go both (", "waits at " + odd_line("races.go", "b.Lock()"),
          "each for a lock of the next"});
  expect(check_odd("reads twice", asked), 1, {"deadlock: "});
  expect(check_odd("hands over", asked + R"( --reaches 'a.seen == "done"')"), 0, {});
  expect(check_odd("panics", asked), 1,
         {"index out of range [0] with length 0 at " + odd_line("state.go", "_ = empty[")});
  expect(check_odd("fatal", asked), 1,
         {"log.Fatalf: no way at " + odd_line("state.go", "log.Fatalf")});
}

TEST_CASE("go: the state has live variables, closures and loops, and each start is a fresh one") {
  if (!has_tool("go")) return;
  for (const char* name : {"local", "closure", "method value", "range", "atomic"}) {
    CAPTURE(name);
    expect(check_odd(name, never_bad), 1, {"in 3 steps"});
    // Only a search that ends has spot checks.
    expect(check_odd(name, "--property no_panic"), 0, {"spot checks that its state is complete"});
  }
  expect(check_odd("temporary", "--property no_panic"), 0, {});
  for (const char* clock : {"--set clock=jump", "--set clock=exact"}) {
    expect(check_odd("drops timers", never_bad + clock, 2), 0, {});
  }
  expect(check_odd("global", never_bad + "--set max_crashes=1"), 0, {});
  expect(check_odd("loops", never_bad), 0, {});
  expect(check_odd("counts", never_bad + "--max-states 500"), 2, {"set leave_out.turns=true"});
  expect(check_odd("counts until", never_bad + "--max-states 500", 2), 2, {"has no end in"});
}

TEST_CASE("go: each bound that a run meets is a remark, and what is fixed is an assumption") {
  if (!has_tool("go")) return;
  expect(check_odd("piles up", never_bad, 2), 0,
         {"equal goroutines pile up at " + odd_line("state.go", "signal <- true"),
          "maps are walked in the order of their keys",
          "does not depend on what is left out: oddities, statistics"});
  expect(check_odd("long timer", never_bad), 0, {"lasts over an hour, and never fires"});
  expect(check_odd("handlers", never_bad, 2), 0, {"is lost, since max_handlers is 1"});
  expect(check_odd("misspelled", never_bad, 2), 0, {"no service has Service.Wiat"});
}

TEST_CASE("go: calls carry what gob would, may fail, and may come before a write") {
  if (!has_tool("go")) return;
  expect(check_odd("as gob", never_bad + R"(--reaches 'a.seen == "done"')", 2), 0, {});
  expect(check_odd("socket file", R"(--property no_panic --reaches 'a.seen == "no"')", 2), 0, {});
  expect(check_odd("call fails", never_bad, 2), 1, {"fail(n1)", "whose call fails"});
  const std::string is_saved = R"(--holds 'a.id == b.id or a.seen ~= "acknowledged" or b.saved' )";
  expect(check_odd("saves late", is_saved, 2), 0, {});
  expect(check_odd("saves late", is_saved + "--set max_crashes=1", 2), 1,
         {"n2 crashes inside this step, after 1 of its 1 message"});
  expect(check_odd("replaces", R"(--property no_panic --reaches 'a.seen == "to7"')"), 0, {});
  expect(check_odd("writes", "--holds 'a.seen < 2'"), 0, {});
  expect(check_odd("writes", "--holds 'a.seen < 2' --set max_writes=2"), 1, {"[1:w1a 1:w1b]"});
}

TEST_CASE("go: what is not simulated is refused with its line, and never runs") {
  if (!has_tool("go")) return;
  const TemporaryFolder folder;
  const std::vector<std::pair<std::string, std::string>> refusals = {
      {"link", "os.Symlink is not supported: it has no stand-in for the disk in memory"},
      {"value", "os.Symlink is not supported"},
      {"folder", "does not exist, since the disk starts empty; let the adapter call os.MkdirAll"},
      {"log", "log is read, but what a logger writes"},
      {"no field", "sim.Field finds no field You on the way host.You"},
      {"process", "exec.Cmd.Run is not supported"},
      {"hidden", "exec.Cmd.Run is not supported"},
      {"method", "http.Client.Get is supported only as the method of a value"},
      {"udp", "net.ListenPacket is not supported: only net/rpc, HTTP and gRPC are simulated"},
      {"socket", "the bytes of a connection are not simulated"},
      {"address", R"(no node has the address "elsewhere:1")"},
      {"input", "os.Stdin is not supported"},
      {"draft", "the adapter is a draft"},
      {"message", "an interface in a message or on a disk holds a time.Location"},
      {"start waits", "the adapter's start waits here"},
      {"view waits", "View and Disk must not wait"},
      {"view panics", "the adapter's View panics: slip"}};
  for (const auto& refusal : refusals) {
    const auto& [name, text] = refusal;
    CAPTURE(refusal.first);
    const ProgramResult result =
        run_with_go("check --go tests/go/odd --property no_panic",
                    fmt::format("ODD='{}' ODD_FILE='{}/made'", name, folder.path()));
    expect(result, 65, {odd_line("refusals.go", '"' + name + '"'), text});
  }
  const std::string variables = fmt::format("ODD=reflected ODD_FILE='{}/made'", folder.path());
  expect(run_with_go("check --go tests/go/odd " + never_bad, variables), 0, {});
  CHECK(names_in(folder.path()).empty());
  expect(check_odd("role", ""), 65, {"write sim.Role(ROLE == LEADER)"});
  expect(check_odd("never rests", "--property no_panic"), 65, {"wake each other for ever"});
}

TEST_CASE("choices: any language has them, and each search spends one delay for each") {
  const auto check = [](int late, int delays, const std::string& options) {
    return check_node("chooses.py", fmt::format("--servers 2 --holds 'a.late < {}' "
                                                "--set max_preemptions={} {}",
                                                late, delays, options));
  };
  for (const char* options : {"", "--no-reduction", "--search cover"}) {
    CAPTURE(options);
    CHECK(check(1, 0, options).exit_status == 0);
    CHECK(check(2, 1, options).exit_status == 1);
    CHECK(check(3, 1, options).exit_status == 0);
    CHECK(check(3, 2, options).exit_status == 1);
  }
  // Before the input; 2 ways of it; 3 of the usual message, and 1 of the other. A copy of a message
  // has no choices, so it spends nothing.
  CHECK(has(counts_line(check(4, 1, "--no-reduction")), " 7 distinct"));
  // The input's own budget counts whichever way it goes.
  CHECK(check(1, 1, "--set max_inputs.go=0 --allow max_preemptions").exit_status == 0);
  CHECK(check_node("chooses.py rare", "--holds 'a.late < 9' --set max_preemptions=1").exit_status ==
        1);
  expect(check_node("raft.py", "--max-term 1 --set max_preemptions=1"), 3,
         {"max_preemptions tests nothing"});
}

}  // namespace scrutineer::test
