// Node programs under the commands beside `check`, with crashes inside steps, and their processes.
#include <fstream>
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/cli/node_run.h"

namespace scrutineer::test {
namespace {

ProgramResult run_on_node(const std::string& command, const std::string& program) {
  return run_scrutineer(command + " " + node_option(program));
}

TEST_CASE("node commands: hunt and simulate find a bug, and claim nothing of a correct program") {
  for (const std::string command : {"hunt --max-states 2000", "simulate --walks 300"}) {
    CAPTURE(command);
    const std::string bounded = command + " --max-term 1 --property election_safety";
    CHECK(run_on_node(bounded + " --set wait_for_quorum=false", "raft.py").exit_status == 1);
    CHECK(run_on_node(bounded, "raft.py").exit_status == 2);
  }
}

TEST_CASE("node commands: resume needs the program, and ends with the counts of one run") {
  const TemporaryFolder folder;
  const std::string checkpoint = folder.path() + "/checkpoint";
  const std::string limited = "--no-reduction --max-states 3000 --checkpoint " + checkpoint;
  REQUIRE(check_node("raft.py", limited).exit_status == 2);
  const ProgramResult alone = run_scrutineer("resume " + checkpoint);
  CHECK(alone.exit_status == 64);
  CHECK(has(alone.err, "--node"));
  const ProgramResult resumed =
      run_on_node("resume " + checkpoint + " --max-states 100000000", "raft.py");
  CHECK(resumed.exit_status == 0);
  CHECK(counts_line(resumed) == counts_line(run_line("check raft --no-reduction")));
}

TEST_CASE("node commands: replay names the step at which a repaired program does otherwise") {
  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/trace.json";
  const std::string options = "--max-term 1 --property election_safety --trace " + trace;
  REQUIRE(check_node("odd.py first-is-nobody", options).exit_status == 1);
  const ProgramResult repaired = run_on_node("replay " + trace, "odd.py plain");
  CHECK(repaired.exit_status != 0);
  CHECK(has(repaired.out + repaired.err, "step "));
}

TEST_CASE("node commands: a crash inside a step loses only what was not stored yet") {
  const std::string options = "--max-term 1 --set max_crashes=1 --property election_safety";
  for (const std::string reduction : {"", " --no-reduction"}) {
    CAPTURE(reduction);
    CHECK(check_node("odd.py store-then-vote", options + reduction).exit_status == 0);
    CHECK(check_node("odd.py vote-then-store", options + reduction).exit_status == 1);
  }
}

TEST_CASE("node commands: a budget bounds an input of a program and of a protocol file") {
  const std::string two_leaders = " --max-term 1 --property election_safety";
  const std::vector<std::string> commands = {
      fmt::format("check {} --set wait_for_quorum=false --set max_inputs.timeout=",
                  node_option("raft.py")),
      fmt::format("check {}/examples/protocols/raft.lua --set guards.wait_for_quorum=false "
                  "--set max_inputs.Timeout=",
                  SCRUTINEER_SOURCE_DIR)};
  for (const std::string& command : commands) {
    CAPTURE(command);
    CHECK(has(run_scrutineer(fmt::format("{}2{}", command, two_leaders)).out, "VIOLATED"));
    const ProgramResult one = run_scrutineer(fmt::format("{}1{}", command, two_leaders));
    CHECK(!has(one.out, "VIOLATED"));
    CHECK(has(counts_line(one), "distinct"));
  }
}

TEST_CASE("node commands: the starter holds, and the dry run shows its exchanges") {
  const TemporaryFolder folder;
  const std::string file = folder.path() + "/node.py";
  std::ofstream(file) << run_scrutineer("init node --language python").out;
  const std::string command = fmt::format("check --node 'python3 {}'", file);
  CHECK(run_scrutineer(command + " --max-term 1 --set max_crashes=1").exit_status == 0);
  const ProgramResult dry = run_scrutineer(command + " --dry-run");
  CHECK(dry.exit_status == 0);
  CHECK(has(dry.out, R"(> {"type":"input","name":"timeout"})"));
}

}  // namespace
}  // namespace scrutineer::test
