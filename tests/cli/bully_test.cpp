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

TEST_CASE("bully: the proof names the partition and its healing, which are no messages") {
  const std::string out =
      run_line("check bully --servers 2 --set timeouts=suspect --set max_cuts=1").out;
  CHECK(
      has(out, "Timeout(n1) at step 3 was made possible by Timeout(n1) at step 1; by Partition("));
  CHECK(has(out, "Partition(healed) at step 6 decides it."));
}

TEST_CASE("bully: a message that is switched off is not called unknown") {
  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/two.json";
  REQUIRE(run_line("check bully --servers 2 --trace " + trace).exit_status == 1);
  CHECK(has(run_inside({"why-not", trace, "ReceiveProbe"}).err, "never happens in this"));
}

}  // namespace scrutineer::test
