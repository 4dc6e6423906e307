// A gate must not be green when something is wrong. One case for each way in which a checker was
// seen to be (the names of the tools are in parentheses), and what ours does there.
#include <doctest/doctest.h>

#include <chrono>

#include "tests/cli/json_run.h"

namespace scrutineer::test {
namespace {

ProgramResult green_suite(const std::string& text, const std::string& more = "") {
  const TemporaryFolder folder;
  return run_line("suite " + folder.write("gate.toml", text) + " --no-cache " + more);
}

}  // namespace

TEST_CASE("green: not after a violation, though the search went on (TLC -continue, FizzBee)") {
  const auto result = green_suite("[[run]]\nvariant = 'split-brain'\ncontinue = true\n");
  CHECK(result.exit_status == 3);
  CHECK(has(result.out, "election_safety in 2 steps"));
  CHECK(run_line("check split-brain --continue --quiet").exit_status == 1);
}

TEST_CASE("green: not when a limit ended the search (Spin's depth, Stateright's states and time)") {
  const std::string large = "[[run]]\nservers = 5\nmax_term = 3\n";
  CHECK(green_suite(large + "budget = { states = 1000 }\n").exit_status == 2);
  CHECK(green_suite(large + "budget = { memory = '1M' }\n").exit_status == 2);
  CHECK(green_suite(large + "budget = { time = '1ms' }\n").exit_status == 2);
  CHECK(green_suite(large, "--deadline 1ms").exit_status == 2);
  // A must-fail run whose violation lies beyond its budget is no success either.
  const std::string bug = "[[run]]\nvariant = 'vote-twice'\nexpect = { verdict = 'violated' }\n";
  CHECK(green_suite(bug).exit_status == 0);
  CHECK(green_suite(bug + "budget = { states = 5 }\n").exit_status == 2);
}

TEST_CASE(
    "green: a bug that lies beyond the bounds is one that the gate says it cannot see (Rumur)") {
  const std::string blind = "[[run]]\nvariant = 'keep-old-votes'\nmax_term = 2\n";
  const auto result = green_suite(blind);
  CHECK(result.exit_status == 0);
  CHECK(has(result.out, "max_term 2 leaves out some runs: only this bound forbids a timeout"));
  CHECK(green_suite(blind, "--strict").exit_status == 3);
  CHECK(green_suite("[[run]]\nvariant = 'keep-old-votes'\n").exit_status == 3);
}

TEST_CASE("green: not when nothing can happen, so that nothing can go wrong (a TLC constraint)") {
  // One server never votes for another: vote_once has nothing to judge.
  const std::string lonely = "[[run]]\nservers = 1\nallow = ['max_term']\n";
  CHECK(has(green_suite(lonely).out,
            "vote_once says nothing here: there is no reachable state in which"));
  CHECK(green_suite(lonely, "--strict").exit_status == 3);
  CHECK(green_suite("[[run]]\nservers = 1\nallow = ['max_term', 'election_safety']\n"
                    "properties = ['election_safety', 'leader_elected']\n",
                    "--strict")
            .exit_status == 0);
  // Nobody suspects the only leader, so no heartbeat is ever late.
  CHECK(has(green_suite("[[run]]\nvariant = 'split-brain'\ntimeouts = 'suspect'\n"
                        "properties = 'election_safety'\n")
                .out,
            "ReceiveHeartbeatReject was never enabled"));
}

TEST_CASE("green: not when nothing was run") {
  CHECK(green_suite("[[run]]\n", "--only nothing").exit_status == 64);
  CHECK(green_suite("").exit_status == 65);
}

TEST_CASE("green: the same bug has the same length for every number of threads (Rumur, TLC)") {
  const std::string text =
      "[[run]]\nvariant = 'obey-stale-heartbeats'\n"
      "expect = { election_safety = { verdict = 'violated', length = 9 }, distinct = 7080, "
      "generated = 34818, depth = 9 }\n";
  for (const std::string jobs : {"1", "2", "4", "7"}) {
    for (int repeat = 0; repeat < 3; ++repeat)
      CHECK(green_suite(text, "--jobs " + jobs).exit_status == 0);
  }
}

TEST_CASE("green: every run of a matrix of small runs passes") {
  const auto result = green_suite(
      "[[run]]\nservers = [2, 3]\nmax_term = [1, 2]\nmax_crashes = [0, 1]\n"
      "network = ['duplicating', 'at-most-once']\nmax_cuts = [0, 1]\n"
      "reductions = 'all'\n",
      "--quiet");
  CHECK(result.exit_status == 0);
  CHECK(has(result.out, "32 runs: 32 passed"));
}

}  // namespace scrutineer::test
