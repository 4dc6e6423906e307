// Node programs under the commands beside `check`, with crashes inside steps, and their processes.
#include <chrono>
#include <csignal>
#include <fstream>
#include <string>
#include <thread>
#include <vector>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/cli/node_run.h"
#include "tests/cli/running_program.h"

namespace scrutineer::test {
namespace {

ProgramResult run_on_node(const std::string& command, const std::string& program) {
  return run_scrutineer(command + " " + node_option(program));
}

// A zombie has ended; whether anybody collects it depends on the machine's first process.
bool is_running(const std::string& process) {
  std::string stat;
  std::getline(std::ifstream("/proc/" + process + "/stat"), stat);
  return !stat.empty() && !has(stat, ") Z ");
}

bool comes_true(const auto& condition) {
  for (int tries = 0; tries < 3000 && !condition(); ++tries) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return condition();
}

void check_all_end(const TemporaryFolder& processes) {
  CHECK(names_in(processes.path()).size() >= 2);
  CHECK(comes_true([&] { return std::ranges::none_of(names_in(processes.path()), is_running); }));
}

// A settings file, since a RunningProgram splits its words at every blank.
std::string settings_for(const TemporaryFolder& folder, const std::string& mode,
                         const TemporaryFolder& processes) {
  return folder.write("node.toml",
                      fmt::format(R"(node = ["python3", "{}/tests/nodes/odd.py", "{}", "{}"])",
                                  SCRUTINEER_SOURCE_DIR, mode, processes.path()));
}

TEST_CASE("node commands: no process of a program outlives a check, whatever ends the check") {
  const TemporaryFolder folder;
  for (const int signal : {SIGKILL, SIGTERM, SIGINT}) {
    CAPTURE(signal);
    const TemporaryFolder processes;
    RunningProgram check(
        folder, "check --node-timeout 10m " + settings_for(folder, "hanging-parent", processes));
    REQUIRE(comes_true([&] { return names_in(processes.path()).contains("hangs"); }));
    check.send(signal);
    (void)check.wait(30);
    check_all_end(processes);
  }
  const TemporaryFolder processes;
  CHECK(run_scrutineer("check --max-term 1 " + settings_for(folder, "parent", processes))
            .exit_status == 0);
  check_all_end(processes);
}

// Without the limit, the first walks alone would take a quarter of an hour.
TEST_CASE("node commands: the time limit ends the check of a slow program") {
  const TemporaryFolder folder;
  const TemporaryFolder processes;
  RunningProgram check(folder, "check --time-limit 1s " + settings_for(folder, "slow", processes));
  const ProgramResult result = check.wait(60);
  CHECK(result.exit_status == 2);
  CHECK(has(result.out, "INCOMPLETE"));
}

TEST_CASE("node commands: a failure counts exactly where a run reaches it") {
  struct Row {
    std::string mode, options;
    int status;
  };
  const std::vector<Row> rows = {{"hang", "--node-timeout 1s", 1},
                                 {"unreached-hang", "--node-timeout 1s", 0},
                                 {"unreached-exit", "", 0},
                                 {"unreached-signal", "", 0},
                                 {"panic-in-term-2", "", 1},
                                 {"panic-at-restart", "", 0},
                                 {"panic-at-restart", "--set max_crashes=1", 1}};
  for (const Row& row : rows) {
    CAPTURE(row.mode);
    const ProgramResult result =
        check_node("odd.py " + row.mode, "--servers 2 --max-term 1 " + row.options);
    CHECK(result.exit_status == row.status);
    CHECK(has(result.out, "VIOLATED: no_panic") == (row.status == 1));
  }
}

TEST_CASE("node commands: each corner of the wire has its verdicts, with and without reductions") {
  struct Row {
    std::string mode, options, property;
    int steps;  // of its trace; -1: it holds
  };
  const std::string crash = "--max-term 1 --set max_crashes=1";
  const std::vector<Row> rows = {
      {"to-itself", "--max-term 1", "leader_elected", 4},
      {"no-state", "--max-term 1 --set network=at-most-once", "election_safety", -1},
      {"unanimous", "--max-term 1", "leader_elected", 5},
      {"slow-hello", "--max-term 1 --node-timeout 800ms", "leader_elected", 3},
      {"store-then-ask", crash, "election_safety", -1},
      {"ask-then-store", crash, "election_safety", -1},
      {"late", "--max-term 1 --servers 2", "election_safety", -1},
      {"log", "--servers 2", "state_machine_safety", -1},
      {"commit-alone", "--max-term 1", "committed_stays", 4},
      {"commit-falls", "--max-term 1 --servers 2", "commit_monotonic", 8}};
  for (const Row& row : rows) {
    for (const std::string reduction : {"", "--no-reduction"}) {
      const std::string options =
          fmt::format("{} {} --property {} --quiet --json -", row.options, reduction, row.property);
      const ProgramResult result = check_node("odd.py " + row.mode, options);
      INFO(row.mode, " ", options, ": ", result.err);
      const auto property = property_in(parse_json(result.out), row.property);
      if (row.steps < 0) CHECK(property.at("verdict") == "holds");
      if (row.steps >= 0) CHECK(property.at("trace").at("steps").size() == row.steps);
    }
  }
}

TEST_CASE("node commands: possible and explore answer as for the built-in model") {
  for (const std::string settings : {" --max-term 1", " --servers 2"}) {
    CAPTURE(settings);
    const ProgramResult found = run_on_node("possible" + settings, "raft.py");
    const ProgramResult expected = run_scrutineer("possible raft" + settings);
    CHECK(found.exit_status == 0);
    CHECK(has(lines_of(expected.out).at(4), "situations"));
    CHECK(lines_of(found.out).at(4) == lines_of(expected.out).at(4));
  }
  const ProgramResult explored = run_shell(
      fmt::format("printf '1\\n' | {} explore {}", SCRUTINEER_PROGRAM, node_option("raft.py")));
  CHECK(explored.exit_status == 0);
  CHECK(has(explored.out, "n1 candidate t1"));
}

TEST_CASE("node commands: a trace has the log lines of its steps") {
  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/trace.json";
  const std::string options = R"(--max-term 1 --holds 'a.role ~= "leader"' --trace )" + trace;
  REQUIRE(check_node("odd.py chatty", options).exit_status == 1);
  CHECK(!has(run_scrutineer("show " + trace).out, "stands in term 1"));
  CHECK(has(run_scrutineer("show --full " + trace).out, "stands in term 1"));
  const std::string page = run_scrutineer("show --format html " + trace).out;
  CHECK(has(page, "has won "));
  CHECK(!has(page, "<b>term</b>"));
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

TEST_CASE("node commands: resume takes a budget, and a program that has gained a setting") {
  const TemporaryFolder folder;
  const std::string options =
      "--servers 2 --no-reduction --holds 'a.late < 9' --set max_preemptions=1 --set "
      "max_inputs.go=1";
  const std::string checkpoint = folder.path() + "/checkpoint";
  REQUIRE(check_node("chooses.py", options + " --max-states 2 --checkpoint " + checkpoint)
              .exit_status == 2);
  const ProgramResult resumed =
      run_on_node("resume " + checkpoint + " --max-states none", "chooses.py grown");
  REQUIRE_MESSAGE(resumed.exit_status == 0, resumed.err);
  CHECK(counts_line(resumed) == counts_line(check_node("chooses.py", options)));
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
