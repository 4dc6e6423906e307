// Node programs: the counts of the specification, programs that misbehave, and their traces.
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/cli/node_run.h"

namespace scrutineer::test {
namespace {

TEST_CASE("node programs: Raft in Python has the counts of the built-in model") {
  for (const std::string settings :
       {"--servers 2", "--max-term 1", "--max-term 1 --set max_crashes=2",
        "--max-term 1 --set network=at-most-once --set max_cuts=2 --set max_crashes=1"}) {
    CAPTURE(settings);
    const std::string expected = counts_line(run_line("check raft --no-reduction " + settings));
    for (const std::string threads : {" --threads 1", " --threads 3"}) {
      const std::string options = fmt::format("--no-reduction {}{}", settings, threads);
      CHECK(counts_line(check_node("raft.py", options)) == expected);
    }
  }
}

TEST_CASE("node programs: reductions keep verdicts and lengths") {
  struct Row {
    std::string program, options;
    std::size_t length;
  };
  const std::vector<Row> rows = {
      {"raft.py", "--max-term 1 --set wait_for_quorum=false", 2},
      {"raft.py", "--max-term 1 --set vote_once_per_term=false", 6},
      {"raft.py", "--max-term 1 --set persist_vote=false --set max_crashes=1", 8},
      {"raft.py", "--set check_vote_term=false", 7},
      {"odd.py first-is-nobody", "--max-term 1", 6}};
  for (const Row& row : rows) {
    for (const std::string reduction : {"", "--no-reduction"}) {
      const std::string options =
          fmt::format("{} {} --property election_safety --quiet --json -", row.options, reduction);
      CAPTURE(options);
      const ProgramResult result = check_node(row.program, options);
      CHECK(result.exit_status == 1);
      const auto property = property_in(parse_json(result.out), "election_safety");
      CHECK(property.at("trace").at("steps").size() == row.length);
    }
  }
}

TEST_CASE("node programs: what goes wrong has its status and its words") {
  struct Row {
    std::string mode;
    int status;
    std::string words;
  };
  const std::vector<Row> rows = {{"panic", 1, "the ballot box is on fire"},
                                 {"exit", 1, "last words of"},
                                 {"signal", 1, "SIGKILL"},
                                 {"unreached-panic", 0, "spot checks that its state is complete"},
                                 {"random", 65, "answers the same history in two ways"},
                                 {"forgotten-votes", 65, "its state lacks something"},
                                 {"two-views", 65, "view.tally"},
                                 {"two-inputs", 65, "two lists of inputs"},
                                 {"counter", 2, "state.statistics.events"},
                                 {"noise", 65, "hooray, I am the leader"},
                                 {"json-noise", 65, "hooray"},
                                 {"stranger", 65, "n99"},
                                 {"future", 65, "answered hello"}};
  for (const Row& row : rows) {
    CAPTURE(row.mode);
    const ProgramResult result = check_node("odd.py " + row.mode);
    CHECK(result.exit_status == row.status);
    CHECK(has(result.out + result.err, row.words));
  }
}

TEST_CASE("node programs: a remark names what a check has left out") {
  struct Row {
    std::string mode, options, words;
  };
  const std::vector<Row> rows = {
      {"no-term", "", "election_safety is off: the view has no term"},
      {"own-id", "--holds 'a.id ~= nil'", "the view's id is view_id"},
      {"plain", "--set leave_out.vots=true", "leave_out.vots leaves nothing out"},
      {"late-log", "", "commit_monotonic was not checked"}};
  for (const Row& row : rows) {
    CAPTURE(row.mode);
    CHECK(has(check_node("odd.py " + row.mode, "--max-term 1 " + row.options).out, row.words));
  }
  const auto plain = parse_json(check_node("odd.py plain", "--max-term 1 --quiet --json -").out);
  REQUIRE(plain.at("remarks").size() == 1);
  CHECK(plain["remarks"][0].at("subject") == "max_term");
}

TEST_CASE("node programs: a refused program fails its runs of a suite, and no others") {
  const TemporaryFolder folder;
  std::string text;
  for (const auto& [name, mode] :
       {std::pair{"first", "two-views"}, {"again", "two-views"}, {"sound", "plain"}}) {
    text += fmt::format(R"([[run]]
name = "{}"
node = ["python3", "{}/tests/nodes/odd.py", "{}"]
)",
                        name, SCRUTINEER_SOURCE_DIR, mode);
  }
  const ProgramResult result = run_scrutineer(fmt::format(
      "suite {} --json {}/report.json", folder.write("suite.toml", text), folder.path()));
  CHECK(result.exit_status == 65);
  std::vector<std::string> statuses;
  const auto report = parse_json(read_file(folder.path() + "/report.json"));
  for (const auto& run : report.at("runs")) statuses.push_back(run.at("status"));
  CHECK(statuses == std::vector<std::string>{"error", "error", "passed"});
}

TEST_CASE("node programs: the form of the answers does not change the counts") {
  const std::string expected = counts_line(check_node("odd.py plain"));
  for (const std::string mode : {"wide", "shuffled", "hashed", "extra", "loud"}) {
    CAPTURE(mode);
    CHECK(counts_line(check_node("odd.py " + mode)) == expected);
  }
  CHECK(counts_line(check_node("odd.py counter", "--set leave_out.events=true")) == expected);
}

TEST_CASE("node programs: questions read the view") {
  CHECK(check_node("odd.py log", "--max-term 1 --holds 'a.commit <= #a.log'").exit_status == 0);
  CHECK(check_node("raft.py", "--max-term 1 --holds 'a.votes < 1'").exit_status == 1);
}

TEST_CASE("node programs: questions read a message's body, whichever server it names") {
  for (const int index : {0, 1, 2, 3}) {
    CAPTURE(index);
    const std::string options =
        fmt::format(R"(--max-term 1 --holds 'm.type ~= "Vote" or m.index ~= {}')", index);
    CHECK(check_node("odd.py numbered", options).exit_status == (index < 3 ? 1 : 0));
  }
}

TEST_CASE("node programs: null in a view is nil to a question") {
  CHECK(check_node("odd.py greeting", "--max-term 1 --holds 'a.voted_for ~= nil'").exit_status ==
        1);
}

TEST_CASE("node programs: a trace explains the delivery of what a first start has sent") {
  for (const std::string network : {"duplicating", "at-most-once", "fifo"}) {
    CAPTURE(network);
    const ProgramResult result = check_node(
        "odd.py greeting", R"(--max-term 1 --holds 'a.greeted == "no"' --set network=)" + network);
    CHECK(result.exit_status == 1);
    CHECK(has(result.out, "in 1 step"));
  }
}

TEST_CASE("node programs: what a restart sends arrives in every network") {
  for (const std::string network : {"duplicating", "at-most-once", "fifo", "rpc"}) {
    CAPTURE(network);
    const std::string bounds = "--max-term 1 --set max_crashes=1 --set network=" + network;
    CHECK(has(check_node("odd.py recall", bounds + " --holds 'a.heard == 0'").out, "VIOLATED"));
  }
}

TEST_CASE("node programs: a question never rounds a number") {
  const std::string bounds = "--max-term 1 --set max_crashes=1 --holds ";
  CHECK(check_node("odd.py recall", bounds + "'a.stamp == b.stamp'").exit_status == 1);
  const ProgramResult refused =
      check_node("odd.py recall", bounds + "'a.stamp ~= 9223372036854775809'");
  CHECK(has(refused.err, "from 2^63 on"));
}

TEST_CASE("node programs: a trace is shown without the program, and replayed with it") {
  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/trace.json";
  const std::string options = "--max-term 1 --set wait_for_quorum=false --trace " + trace;
  REQUIRE(check_node("raft.py", options).exit_status == 1);
  const ProgramResult shown = run_scrutineer("show " + trace + " --format requests --server n1");
  REQUIRE(lines_of(shown.out).size() == 3);
  CHECK(lines_of(shown.out).back() == R"({"type":"input","name":"timeout"})");
  CHECK(run_scrutineer("replay " + trace + " " + node_option("raft.py")).exit_status == 0);
}

}  // namespace
}  // namespace scrutineer::test
