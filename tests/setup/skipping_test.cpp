// A case whose tool is missing does not pass in silence.
#include "tests/skipping.h"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/paths.h"

namespace scrutineer::test {

// The next case runs this one, in a process of its own.
TEST_CASE("skipping: a case without its tool" * doctest::skip()) {
  if (!has_tool("no-such-tool")) return;
  FAIL("the tool was found");
}

TEST_CASE("skipping: a missing tool is listed, and fails the case or the script in CI") {
  const std::string of_case =
      fmt::format("'{}' --no-skip '--test-case=skipping: a case without its tool'",
                  std::filesystem::read_symlink("/proc/self/exe").string());
  const std::string of_script = "sh -c '. \"$1\"; need_tools sh no-such-tool' script '" +
                                test_paths::source() + "/tests/skipping.sh'";
  const TemporaryFolder folder;
  const std::string list = folder.write("list", "");
  const auto run = [&](const char* ci, const std::string& command) {
    return run_shell(fmt::format("CI={} SCRUTINEER_SKIPPED_LIST='{}' {}", ci, list, command));
  };
  CHECK(run("true", of_case).exit_status == 1);
  CHECK(run("true", of_script).exit_status == 1);
  CHECK(read_file(list).empty());
  CHECK(run("", of_case).exit_status == 0);
  CHECK(run("", of_script).exit_status == 77);
  CHECK(read_file(list) ==
        "SKIPPED: skipping: a case without its tool: no-such-tool is missing\n"
        "SKIPPED: script: no-such-tool is missing\n");
}

}  // namespace scrutineer::test
