// Memory that runs out at any moment and does not come back.
#include <doctest/doctest.h>

#include "tests/cli/json_run.h"
#include "tests/paths.h"
#include "tests/sizes.h"

namespace scrutineer::test {

TEST_CASE("exhaustion: wherever memory runs out, the program ends with a status of its own" *
          doctest::test_suite("unsanitized")) {
  const TemporaryFolder folder;
  const std::string at = folder.path() + "/";
  folder.write("bad.toml", "server = 3\n");
  folder.write("gate.toml", "[[run]]\nvariant = 'split-brain'\n");
  REQUIRE(run_line("check split-brain --quiet --trace " + at + "t.json").exit_status == 1);
  for (const std::string& words : std::vector<std::string>{
           "check --frobnicate", "check splt-brain", "check " + at + "bad.toml",
           "check split-brain --threads 2", "check raft --quiet --checkpoint " + at + "job",
           "list settings", "replay " + at + "t.json", "show " + at + "t.json --format html",
           "suite " + at + "gate.toml --quiet --cache " + at + "cache --junit " + at + "j.xml",
           "explore raft"}) {
    CAPTURE(words);
    const int usual = run_scrutineer(words + " </dev/null").exit_status;
    (void)run_shell("rm -rf " + at + "job " + at + "cache");
    bool is_enough = false;
    // Memory runs out at the first allocations, then at ever rarer ones.
    for (long count = 0; !is_enough && count < 10'000'000; count += 1 + count / sized(1, 10)) {
      CAPTURE(count);
      const ProgramResult result =
          run_shell("timeout -k 5 60 '" + test_paths::exhausted_program() + "' " +
                    std::to_string(count) + " " + words + " </dev/null");
      (void)run_shell("rm -rf " + at + "job " + at + "cache");
      is_enough = result.exit_status == usual && !has(result.err, "memory ran out") &&
                  !has(result.out, "memory ran out");
      if (is_enough) break;
      const bool is_told = result.exit_status == 2 || result.exit_status == 74;
      CHECK_MESSAGE(is_told, result.exit_status << ": " << result.err.substr(0, 500));
      CHECK_MESSAGE(has(result.err + result.out, "memory ran out"), result.err.substr(0, 500));
    }
    CHECK(is_enough);
  }
}

}  // namespace scrutineer::test
