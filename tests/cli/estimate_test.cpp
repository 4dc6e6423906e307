// `check --estimate`: what a check would take, and never what it would find.
#include <doctest/doctest.h>

#include "tests/cli/json_run.h"
#include "tests/sizes.h"

namespace scrutineer::test {

TEST_CASE("estimate: a search that comes to its end gives exact numbers, and no verdict") {
  for (const char* const variant : {"raft", "split-brain"}) {
    const auto result = run_inside({"check", variant, "--estimate", "--continue"});
    CHECK(result.exit_status == 0);
    CHECK(has(result.out, "These numbers are exact"));
    for (const char* const verdict : {"holds", "HOLDS", "iolated", "~"}) {
      CHECK_FALSE(has(result.out, verdict));
    }
  }
  CHECK(has(run_inside({"check", "raft", "--estimate"}).out, "states            161\n"));
}

TEST_CASE("estimate: a longer search is foreseen, with a range, and the limit that would end it" *
          doctest::test_suite("unsanitized")) {  // a sanitizer is too slow to see enough
  ProgramResult result;
  raise_time_limit(2000, [&](int milliseconds) {
    result = run_line("check raft --servers 5 --max-term 4 --estimate --json - --time-limit " +
                      std::to_string(milliseconds) + "ms");
    const auto json = parse_json(result.out);
    if (json.at("smaller_searches") <= 3) return false;
    const auto& distinct = json.at("expected").at("distinct");
    return distinct > 3'500'000 && distinct < 350'000'000;
  });
  CHECK(result.exit_status == 0);
  const auto json = parse_json(result.out);
  CHECK(json.at("is_exact") == false);
  CHECK(json.at("smaller_searches") > 3);
  const auto& expected = json.at("expected");
  // It has 35,007,060 states; how much is seen of them depends on the machine.
  CHECK(expected.at("distinct") > 3'500'000);
  CHECK(expected.at("distinct") < 350'000'000);
  CHECK(expected.at("doubt") > 1);
  CHECK(has(result.err, "end incomplete, at "));
  CHECK_FALSE(has(result.err, "holds"));
}

TEST_CASE("estimate: it says how many ranks would hold the search" *
          doctest::test_suite("unsanitized")) {
  const auto result = run_line(
      "check --servers 5 --max-term 4 --estimate --time-limit 2s --max-memory 16M --json -");
  const auto json = parse_json(result.out);
  CHECK(json.at("ranks") ==
        (json.at("expected").at("memory_bytes").get<std::uint64_t>() >> 24U) + 1);
  CHECK(has(result.err, "\nranks "));
  CHECK(has(result.err, "Each rank has 16.0 MiB."));
  CHECK_FALSE(has(run_line("check --estimate").out, "rank"));
}

TEST_CASE("estimate: a bound is lowered only as far as the properties still say something") {
  // Without entries there is nothing that its properties of logs could hold of.
  // The time limit covers the tables, so one term keeps them small. Crashes keep the search large.
  ProgramResult result;
  raise_time_limit(1000, [&](int milliseconds) {
    result = run_line(
        "check raft --set max_entries=2 --max-term 1 --set max_crashes=2 --no-reduction --estimate "
        "--json - --time-limit " +
        std::to_string(milliseconds) + "ms");
    return result.exit_status == 0 && parse_json(result.out).at("smaller_searches") > 0;
  });
  CHECK(result.exit_status == 0);
  CHECK(parse_json(result.out).at("smaller_searches") > 0);
}

TEST_CASE("estimate: what it cannot go together with is refused") {
  const TemporaryFolder folder;
  const std::vector<std::vector<std::string>> others = {
      {"--dry-run"},
      {"--checkpoint", folder.path() + "/job"},
      {"--graph", folder.path() + "/a.dot", "--no-reduction"},
      {"--trace", folder.path() + "/a.json"},
      {"--format", "json"},
      {"--another", "2"}};
  for (std::vector<std::string> words : others) {
    const std::string option = words.front();
    words.insert(words.begin(), {"check", "raft", "--estimate"});
    const auto result = run_inside(words);
    CHECK(result.exit_status == 64);
    CHECK(has(result.err, "--estimate and " + option + " cannot go together"));
  }
}

}  // namespace scrutineer::test
