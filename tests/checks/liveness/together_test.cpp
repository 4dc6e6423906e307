// Questions about progress beside other properties, and in checkpoints.
#include <doctest/doctest.h>

#include <fstream>

#include <nlohmann/json.hpp>

#include "tests/checks/liveness/plain_graph.h"
#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

ProgramResult checked(const std::string& variant, const Texts& properties, const Texts& more = {}) {
  Texts words = {"check", variant};
  for (const std::string& one : properties) words.insert(words.end(), {"--property", one});
  return run_inside(with(words, more));
}

const std::string despite_duels = "leader_eventually if delivery and timers";

}  // namespace

TEST_CASE("together: the verdict line tells the kinds apart, and what each rests on") {
  const ProgramResult told = checked("raft",
                                     {"leader_possible", "election_safety", "leader_elected",
                                      "leader_possible", "leader_eventually if delivery and quiet"},
                                     {"--quiet", "--servers", "2"});
  CHECK(told.exit_status == 0);
  CHECK_MESSAGE(told.out.starts_with(
                    "HOLDS: election_safety; witnessed: leader_elected; always possible: "
                    "leader_possible; once the faults stop, leader_eventually comes again and "
                    "again, under the assumptions below\n"
                    "  within servers 2, max_term 2"),
                told.out);
  CHECK(told.out.find("\n  leader_possible: within servers 2, max_term 2") != std::string::npos);
  CHECK(told.out.find("quiet: within servers 2, max_lag 1") != std::string::npos);
}

TEST_CASE("together: each property has the answer that it has alone") {
  const Texts all = {"election_safety", "leader_possible", despite_duels, "leader_stays"};
  for (const std::string variant : {"raft", "split-brain"}) {
    const Texts more = {"--servers", "2", "--json", "-", "--continue"};
    const auto whole = nlohmann::json::parse(checked(variant, all, more).out);
    CHECK(whole["verdict"] == "violated");
    REQUIRE(whole["properties"].size() == all.size());
    for (std::size_t k = 0; k < all.size(); ++k) {
      const auto alone = nlohmann::json::parse(checked(variant, {all[k]}, more).out);
      CHECK(whole["properties"][k] == alone["properties"][0]);
    }
  }
}

TEST_CASE("together: the verdict is the worst, and a violation ends the check") {
  const ProgramResult unsafe = checked("split-brain", {"election_safety", "leader_possible"});
  CHECK(unsafe.exit_status == 1);
  CHECK(unsafe.out.find("undecided; the check ended before it came to this question") !=
        std::string::npos);
  CHECK(checked("raft", {"election_safety", despite_duels}, {"--servers", "2"}).exit_status == 1);
  // The first search has 161 states.
  CHECK(checked("raft", {"election_safety", despite_duels}, {"--max-states", "200"}).exit_status ==
        2);
  const ProgramResult idle = checked("raft", {"election_safety", "stale_leader_goes"});
  CHECK(idle.out.find("EXPECTATION NOT MET: within the bounds nothing ever puts stale_") !=
        std::string::npos);
}

TEST_CASE("together: a question that has no meaning is refused before any search") {
  const ProgramResult told =
      checked("split-brain", {"election_safety", "leader_stays if delivery and quiet"});
  CHECK_MESSAGE(told.err.find("timeouts is any") != std::string::npos, told.out);
  const TemporaryFolder folder;
  CHECK(checked("raft", {"election_safety", "leader_possible"}, {"--checkpoint", folder.path()})
            .err.find("a checkpoint holds only one search") != std::string::npos);
}

TEST_CASE("together: random walks do not pass over such a question in silence") {
  const ProgramResult told = run_inside(
      {"simulate", "raft", "--property", "election_safety", "--property", "leader_possible"});
  CHECK(told.exit_status == 64);
  CHECK(told.err.find("cannot decide 'leader_possible'") != std::string::npos);
}

TEST_CASE("together: a suite has them in one run, and from its cache as they were") {
  const TemporaryFolder folder;
  const std::string suite = folder.write("suite.toml", R"(
[[run]]
name = "sound"
servers = 2
properties = ["election_safety", "leader_possible", "leader_stays"]
[[run]]
name = "duel"
servers = 2
properties = ["election_safety", "leader_eventually if delivery and timers", "leader_stays"]
expect.verdict = "violated"
[[run]]
name = "alone"
servers = 2
properties = ["leader_possible"]
)");
  std::vector<nlohmann::json> runs;
  for (const bool is_cached : {false, true}) {
    const std::string file = folder.path() + (is_cached ? "/second.json" : "/first.json");
    const ProgramResult told =
        run_inside({"suite", suite, "--cache", folder.path() + "/cache", "--json", file});
    REQUIRE_MESSAGE(told.exit_status == 0, told.out << told.err);
    runs.push_back(nlohmann::json::parse(read_file(file))["runs"]);
    for (const auto& run : runs.back()) CHECK(run.at("is_cached") == is_cached);
  }
  for (std::size_t k = 0; k < 2; ++k) {
    CHECK(runs[0][k].at("result").at("properties").size() == 3);
    CHECK(runs[0][k]["result"]["properties"] == runs[1][k]["result"]["properties"]);
  }
}

TEST_CASE("settle: a check that is cut off again and again goes on to the same report") {
  const TemporaryFolder folder;
  int count = 0;
  for (const Texts& question : std::vector<Texts>{
           {"--again", "--fairness", "delivery,alone", "--set", "max_cuts=1"},
           {"--again", "--fairness", "delivery,quiet", "--set", "max_crashes=1"},
           {"--fairness", "fast,timers,heartbeats", "--set", "max_cuts=1"},
           {"--again", "--fairness", "fast", "--set", "cut=links", "--set", "max_cuts=1"}}) {
    CAPTURE(question[2]);
    const Texts asked = with({"settle", "raft", "--servers", "2"}, question);
    const ProgramResult whole = run_inside(asked);
    REQUIRE(whole.exit_status < 2);
    const std::string saved = folder.path() + "/" + std::to_string(++count);
    int limit = 2;
    ProgramResult part = run_inside(with(asked, {"--checkpoint", saved, "--max-states", "2"}));
    for (; part.exit_status == 2; limit *= 2) {
      REQUIRE_MESSAGE(part.out.find(" states (") != std::string::npos, part.out);
      part = run_inside({"resume", saved, "--max-states", std::to_string(2 * limit),
                         "--checkpoint-every", "1ms"});
    }
    CHECK(limit >= 16);
    CHECK_MESSAGE(part.out.starts_with(without_next(whole.out)), part.out << part.err);
    CHECK(run_inside({"resume", saved, "--max-states", "none"}).out ==
          part.out);  // a complete one ends again
  }
}

TEST_CASE("settle: a checkpoint with a byte that was not written so is refused") {
  const TemporaryFolder folder;
  const std::string saved = folder.path() + "/saved";
  REQUIRE(run_inside({"settle", "raft", "--checkpoint", saved, "--max-states", "20"}).exit_status ==
          2);
  std::fstream(saved + "/states", std::ios::in | std::ios::out | std::ios::binary).put('\x7f');
  const ProgramResult told = run_inside({"resume", saved, "--max-states", "none"});
  CHECK(told.exit_status > 2);
  CHECK(told.err.find("is damaged") != std::string::npos);
}

}  // namespace scrutineer::test
