// The built-in Raft and its protocol file agree on which guards cannot matter.
#include <doctest/doctest.h>

#include <fmt/format.h>

#include "cli/files/protocols.h"
#include "tests/cli/json_run.h"
#include "tests/paths.h"
#include "tests/sizes.h"
#include "traces/text/amounts.h"

namespace scrutineer::test {

TEST_CASE("worth: a protocol file is told of the same guards as the model that it writes again" *
          doctest::test_suite("unsanitized")) {
  const std::string file = test_paths::source() + "/examples/protocols/raft.lua";
  const Settings correct = cli::find_protocol(file)->variants.front().settings;
  Sample sample(4);
  for (const std::string bounds : {"--max-term 1", "--servers 2", "--servers 1"}) {
    for (const Setting& setting : correct.table()) {
      if (sample.skips()) continue;
      if (!setting.key.starts_with(guard_prefix)) continue;
      const std::string words = fmt::format(" {} --set {}=false --quiet", bounds, setting.key);
      CAPTURE(words);
      const int status = run_line("check raft" + words).exit_status;
      CHECK(run_line("check " + file + words).exit_status == status);
    }
  }
}

}  // namespace scrutineer::test
