// Node programs, covers, sweeps and suites on several threads. Both sanitizers run this file, and a
// report of theirs changes the exit status.
#include <string>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/cli/lease_run.h"

namespace scrutineer::test {
namespace {

nlohmann::json json_on(int threads, const std::string& words, int status) {
  const ProgramResult result =
      run_scrutineer(fmt::format("{} --threads {} --quiet --json -", words, threads));
  REQUIRE_MESSAGE(result.exit_status == status, words << "\n" << result.err);
  nlohmann::json json = parse_json(result.out);
  for (const char* cost : {"seconds", "memory_bytes"}) json.erase(cost);
  return json;
}

TEST_CASE("threads: a node program has one result on one thread and on four") {
  const std::string raft = node_option("raft.py");
  const std::vector<std::pair<std::string, int>> runs = {
      {"check --max-term 1 --set max_crashes=1 " + raft, 0},
      {"check --search cover " + raft, 0},
      {"check --search cover --max-term 1 --set max_crashes=1 --set persist_vote=false " + raft, 1},
      {"check --search cover --servers 2 --set max_entries=1 " + node_option("log_raft.py"), 0},
      {"check --servers 2 --set leave_out.votes=true " + node_option("slips.py keeps-votes"), 0},
      {"hunt --set check_vote_term=false " + raft, 1},
      {"check " + lease_words("plain", "servers=2 max_pause=any"), 0}};
  for (const auto& one : runs) {
    CHECK_MESSAGE(json_on(1, one.first, one.second) == json_on(4, one.first, one.second),
                  one.first);
  }
}

// More threads walk further ahead, so the counts of calls differ.
TEST_CASE("threads: recovery has one answer on one thread and on four") {
  const std::string check =
      "check --property recovers --situations 40 --set max_crashes=1 " + node_option("raft.py");
  CHECK(json_on(1, check, 0).at("properties") == json_on(4, check, 0).at("properties"));
}

TEST_CASE("threads: a program that is refused, or that dies, ends the check in good order") {
  const auto on_four = [](const std::string& program) {
    return check_node(program, "--max-term 1 --threads 4").exit_status;
  };
  CHECK(on_four("slips.py expiry=5 forgets=ticks") == 65);
  CHECK(on_four("odd.py exit") == 1);
}

TEST_CASE("threads: a sweep finds a bug, proves its rungs, and finds the margins of a lease") {
  const std::string sweep = "sweep --no-recovery --time-limit 30m --servers 3 --max-term 2 ";
  const auto found =
      json_on(4, sweep + "--set vote_once_per_term=false " + node_option("raft.py"), 1);
  CHECK(found.at("findings").at(0).at("length") == 6);
  const auto proved = json_on(4, sweep + "--set max_crashes=1 " + node_option("raft.py"), 0);
  CHECK(proved.at("verdict") == "holds");
  CHECK(json_on(4, sweep + "forget-vote", 1).at("findings").at(0).at("needs").at(0) == "a crash");
  const std::string lease =
      lease_words("plain", "servers=2 max_crashes=0 max_orphans=0 max_drift=0 max_failures=1");
  CHECK_FALSE(json_on(4, "sweep --no-recovery --time-limit 30m " + lease, 0).at("margins").empty());
}

TEST_CASE("threads: the runs of a suite share one program") {
  const TemporaryFolder folder;
  const std::string suite = folder.write(
      "gate.toml", fmt::format("[defaults]\nnode = [\"python3\", \"{}/tests/nodes/raft.py\"]\n"
                               "[[run]]\nmax_term = [1, 2]\nmax_crashes = [0, 1]\n"
                               "search = \"cover\"\n[[run]]\nmax_term = [1, 2]\n",
                               SCRUTINEER_SOURCE_DIR));
  const ProgramResult result = run_scrutineer("suite --no-cache --jobs 4 " + suite);
  CHECK_MESSAGE(result.exit_status == 0, result.out << result.err);
  CHECK(has(result.out, "6 passed"));
}

}  // namespace
}  // namespace scrutineer::test
