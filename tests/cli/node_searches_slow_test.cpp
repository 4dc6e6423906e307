// The cover, the hunt and the stages of a check on node programs; and compacted logs.
#include <doctest/doctest.h>

#include "tests/cli/node_run.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

nlohmann::json node_json(const std::string& program, const std::string& options) {
  const ProgramResult result = check_node(program, options + " --quiet --json -");
  REQUIRE_MESSAGE(!result.out.empty(), result.err);
  return parse_json(result.out);
}

ProgramResult hunt_in(const std::string& program, const std::string& options) {
  return run_scrutineer(fmt::format("hunt {} {}", node_option(program), options));
}

}  // namespace

TEST_CASE("node cover: mutated programs have the verdicts of the exact search in every network") {
  Sample sample(13);
  for (const std::string mutation :
       {"wait_for_quorum=true", "wait_for_quorum=false", "vote_once_per_term=false",
        "persist_vote=false", "persist_term=false", "clear_votes=false", "check_vote_term=false",
        "count_only_grants=false", "count_voters_once=false", "recheck_before_leading=false",
        "check_heartbeat_term=false", "keep_vote_within_term=false", "quorum=half"}) {
    for (const std::string network : {"duplicating", "at-most-once", "rpc", "fifo"}) {
      if (sample.skips()) continue;
      const std::string options =
          fmt::format("--set {} --set network={} --continue {}", mutation, network,
                      mutation.starts_with("persist")
                          ? "--max-term 1 --set max_crashes=1"
                          : "--set max_inputs.timeout=2 --set max_inputs.heartbeat=1");
      CAPTURE(options);
      const auto exact = node_json("raft.py", options);
      const auto cover = node_json("raft.py", options + " --search cover");
      CHECK(cover.at("verdict") == exact.at("verdict"));
      for (const auto& one : exact.at("properties")) {
        CHECK(property_in(cover, one.at("name")).at("verdict") == one.at("verdict"));
      }
    }
  }
}

TEST_CASE("node cover: it asks fewer calls than tables, and the same for any threads") {
  const std::string options = "--set max_entries=1 --search cover --quiet --json - --threads ";
  const ProgramResult one = check_node("log_raft.py", options + "1");
  CHECK(one.exit_status == 0);
  CHECK(without_costs(one.out) == without_costs(check_node("log_raft.py", options + "3").out));
  const auto calls_in = [](const nlohmann::json& result) {
    return result.at("code").at("calls").get<int>();
  };
  CHECK(calls_in(parse_json(one.out)) * 2 <
        calls_in(node_json("log_raft.py", "--set max_entries=1")));
  CHECK(parse_json(one.out).at("code").at("state_tests") > 0);
}

TEST_CASE("node cover: a suspicion is no violation") {
  const ProgramResult ordered =
      check_node("searched.py in_order", "--servers 2 --set network=fifo --search cover");
  CHECK(ordered.exit_status == 0);
  CHECK(has(ordered.out, "cannot decide no_panic, so the exact search went on"));
  CHECK(check_node("searched.py in_order", "--servers 2 --search cover").exit_status == 1);
}

TEST_CASE("node cover: a program without state is refused") {
  const ProgramResult result = check_node("odd.py no-state", "--search cover");
  CHECK(result.exit_status == 65);
  CHECK_MESSAGE(has(result.err, "the program gives no state"), result.err);
}

TEST_CASE("node cover: a late difference between servers ends the symmetry") {
  const ProgramResult result = check_node("searched.py late_asymmetry", "--search cover");
  CHECK(result.exit_status == 1);
  CHECK(has(result.out, "symmetry off: the rules tell servers apart"));
}

TEST_CASE("node calls: rows without a replay between them hide no incomplete state") {
  for (const int setter : {0, 1, 2, 3}) {
    for (const std::string search : {"check", "cover"}) {
      const ProgramResult result = check_node(fmt::format("searched.py hidden_flag {}", setter),
                                              "--servers 2 --search " + search);
      CHECK(result.exit_status == 65);
      CHECK_MESSAGE(has(result.err, "its state lacks something"), result.err);
    }
  }
}

TEST_CASE("node calls: progress counts calls and local states") {
  raise_time_limit(2500, [](int milliseconds) {
    const ProgramResult result =
        run_scrutineer(fmt::format("check {} --max-term 5 --set max_entries=4 --search cover "
                                   "--progress json --time-limit {}ms",
                                   node_option("log_raft.py"), milliseconds));
    CHECK(result.exit_status == 2);
    for (const std::string& line : lines_of(result.err)) {
      if (!has(line, R"("phase":"cover")")) continue;
      CHECK(parse_json(line).at("calls") > parse_json(line).at("local_states"));
      return true;
    }
    CHECK(milliseconds < 20'000);
    return false;
  });
}

TEST_CASE("stages: a counter with an end keeps its symmetry") {
  const auto result = node_json("searched.py counter 170", "--servers 2");
  CHECK(result.at("verdict") == "holds");
  CHECK(result.at("distinct") == 171 * 172 / 2);
}

TEST_CASE("stages: a shallow bug waits for no large tables, and a limit leaves some states") {
  const std::string file = SCRUTINEER_SOURCE_DIR "/tests/checks/learned/slow-tables.lua";
  const auto found =
      check_json(file + " --set max_inputs.Election=4 --set guards.kind_fixed_at_spawn=false");
  CHECK(property_in(found, "election_safety").at("length") == 13);
  CHECK(found.at("tables").at("form") == "none");
  const auto cut = check_json(file + " --time-limit 1ms");
  CHECK(cut.at("verdict") == "incomplete");
  CHECK(cut.at("distinct") > 0);
}

TEST_CASE("hunt: to take a harmless message off a queue is new") {
  for (const int harmless : {1, 3}) {
    const ProgramResult result = hunt_in(fmt::format("searched.py queue {}", harmless),
                                         "--servers 2 --set network=fifo --set max_queue=4");
    CHECK(result.exit_status == 1);
    CHECK(has(result.out, "found at width 1"));
  }
}

TEST_CASE("hunt: a program has the same result for any threads") {
  const std::string options = fmt::format(
      "--servers 5 --max-term 3 --set max_entries=1 --max-states {} "
      "--time-limit 1h --quiet --json - --threads ",
      sized("20k", "1M"));
  CHECK(without_costs(hunt_in("log_raft.py", options + "1").out) ==
        without_costs(hunt_in("log_raft.py", options + "5").out));
}

TEST_CASE("a panic before the named property: the report names --continue") {
  const std::string options = "--servers 1 --property term_monotonic";
  const std::string advice = "with --continue the search goes on for term_monotonic";
  CHECK(has(check_node("searched.py early_panic", options).out, advice));
  CHECK(has(hunt_in("searched.py early_panic", options).out, advice));
  const ProgramResult on = check_node("searched.py early_panic", options + " --continue");
  CHECK(has(on.out, "term_monotonic in 3 steps"));
  CHECK(!has(on.out, advice));
}

TEST_CASE("log_start: a correct snapshot holds, and a wrong one does not") {
  const std::string options = "--set compacts=true --search cover --set max_entries=";
  const auto correct =
      node_json("log_raft.py", options +
                                   "1 --reaches 'a.log_start > 0' --property "
                                   "state_machine_safety --property leader_completeness --property "
                                   "committed_stays --property "
                                   "log_matching --property leader_append_only");
  CHECK(correct.at("verdict") == "holds");
  const auto verdict_of = [&](const std::string& more, const std::string& property) {
    return property_in(node_json("log_raft.py", options + more + " --property " + property),
                       property)
        .at("verdict");
  };
  CHECK(verdict_of("1 --set bug=compacts-uncommitted", "committed_stays") == "violated");
  CHECK(verdict_of("1 --set bug=skip-log-check", "leader_completeness") == "violated");
  CHECK(verdict_of("2 --max-term 1 --set bug=stale-snapshot", "commit_monotonic") == "violated");
  const ProgramResult slip = check_node("searched.py first_index");
  CHECK(slip.exit_status == 65);
  CHECK(has(slip.err, "n1 starts with log_start 1 and commit 0"));
}

}  // namespace scrutineer::test
