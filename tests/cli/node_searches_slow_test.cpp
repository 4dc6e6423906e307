// The progress report of a node program, which needs a time limit that fits the machine.
#include <doctest/doctest.h>

#include "tests/cli/node_run.h"
#include "tests/sizes.h"

namespace scrutineer::test {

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

}  // namespace scrutineer::test
