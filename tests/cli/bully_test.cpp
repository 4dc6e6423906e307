// What only the bully algorithm has.
#include <doctest/doctest.h>

#include "tests/cli/json_run.h"

namespace scrutineer::test {

TEST_CASE("bully: two coordinators stay after a partition, unless they probe") {
  const TemporaryFolder folder;
  const std::string two = folder.path() + "/two.json";
  for (const std::string probes : {"0", "1"}) {
    CAPTURE(probes);
    const auto found = run_line(
        "check bully --servers 2 --set timeouts=suspect --set max_cuts=1 "
        "--set probes=" +
        probes + " --trace " + two);
    REQUIRE(found.exit_status == 1);
    const auto then =
        run_inside({"possible", "--start", two, "--reaches",
                    "a.coordinator == b.id and b.coordinator == b.id", "--set", "max_losses=0"});
    CHECK(then.exit_status == (probes == "0" ? 1 : 0));
  }
  CHECK_FALSE(has(run_line("check bully --set timeouts=suspect").out, "never enabled"));
}

}  // namespace scrutineer::test
