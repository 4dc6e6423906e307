// Estimates that need a time limit which fits the machine.
#include <doctest/doctest.h>

#include "tests/cli/json_run.h"
#include "tests/sizes.h"

namespace scrutineer::test {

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

}  // namespace scrutineer::test
