// `scrutineer grow`, which needs a time limit that fits the machine.
#include <doctest/doctest.h>

#include "tests/cli/json_run.h"
#include "tests/sizes.h"

namespace scrutineer::test {

TEST_CASE("grow: bounds are raised until the time is spent, and the next ones foreseen") {
  ProgramResult result;
  raise_time_limit(2000, [&](int milliseconds) {
    result = run_line("grow raft --threads 1 --property election_safety --time-limit " +
                      std::to_string(milliseconds) + "ms");
    return has(result.out, " 161") && has(result.out, "foreseen\n");
  });
  CHECK(result.exit_status == 0);
  CHECK(result.out.find("servers  max_term") != std::string::npos);
  CHECK(result.out.find("      3         2              161") != std::string::npos);
  CHECK(result.out.find("foreseen\n") != std::string::npos);
}

TEST_CASE("grow: a violation does not end it, and is its exit status") {
  const TemporaryFolder folder;
  const std::string plot = folder.path() + "/growth.svg";
  ProgramResult result;
  raise_time_limit(1000, [&](int milliseconds) {
    result = run_line("grow split-brain --by max_term --set servers=2 --json - --plot " + plot +
                      " --time-limit " + std::to_string(milliseconds) + "ms");
    return parse_json(result.out).at("searched").size() >= 3;
  });
  CHECK(result.exit_status == 1);
  const auto json = nlohmann::json::parse(result.out);
  REQUIRE(json.at("searched").size() >= 3);
  const auto& second = json.at("searched").at(1);
  CHECK(second.at("bounds").at("max_term") == 2);
  CHECK(second.at("verdict") == "violated");
  CHECK(second.at("is_complete") == true);
  CHECK(result.err.find("violated: election_safety in 2 steps") != std::string::npos);
  CHECK(read_file(plot).starts_with("<svg"));
}

}  // namespace scrutineer::test
