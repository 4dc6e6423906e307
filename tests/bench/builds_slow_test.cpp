// bench/compare_builds runs all its searches in two builds, and refuses one that counts otherwise.
// Times are not looked at.
#include <doctest/doctest.h>
#include <sys/stat.h>

#include <algorithm>
#include <string>

#include "tests/paths.h"
#include "tests/run_program.h"
#include "tests/skipping.h"

namespace scrutineer::test {
namespace {

const std::string ours = test_paths::program();

ProgramResult compare_builds(const std::string& words) {
  return run_shell("'" + test_paths::source() + "/bench/compare_builds' " + words);
}

}  // namespace

TEST_CASE("builds: a build is compared with itself in eight searches") {
  const ProgramResult run = compare_builds("'" + ours + "' '" + ours + "' --quick --pairs 1");
  REQUIRE_MESSAGE(run.exit_status == 0, run.err);
  CHECK(std::count(run.out.begin(), run.out.end(), '\n') == 9);
  CHECK(run.out.find("--set network=duplicating --threads 2 --no-sleep-sets\n") !=
        std::string::npos);
}

TEST_CASE("builds: --reach compares searches with reductions") {
  const ProgramResult run =
      compare_builds("'" + ours + "' '" + ours + "' --reach --quick --pairs 1");
  REQUIRE_MESSAGE(run.exit_status == 0, run.err);
  CHECK(run.out.find("--servers 7 --max-term 1 ") != std::string::npos);
}

TEST_CASE("builds: one that counts otherwise, or fails, is not compared") {
  const TemporaryFolder folder;
  const auto forged = [&](const std::string& body) {
    const std::string path = folder.write("forged", "#!/bin/sh\n" + body + "\n");
    REQUIRE(chmod(path.c_str(), 0755) == 0);
    return compare_builds("'" + ours + "' '" + path + "' --quick --pairs 1");
  };
  const ProgramResult other = forged("exec '" + ours + "' \"$@\" --set max_crashes=1");
  CHECK(other.exit_status == 1);
  CHECK(other.err.find("the counts differ") != std::string::npos);
  const ProgramResult failed = forged("exit 3");
  CHECK(failed.exit_status == 70);
  CHECK(failed.err.find("exit status 3") != std::string::npos);
  CHECK(compare_builds("'" + ours + "'").exit_status == 64);
}

TEST_CASE("builds: a proof of ordinary Go is compared with itself") {
  if (!has_tool("go")) return;
  const ProgramResult run = run_shell(
      "XDG_CACHE_HOME='" + test_paths::artefacts() + "/go-cache' '" + test_paths::source() +
      "/bench/compare_proofs.py' '" + ours + "' '" + ours + "' --quick --pairs 1");
  REQUIRE_MESSAGE(run.exit_status == 0, run.err);
  CHECK(run.out.find("| new | holds | ") != std::string::npos);
  CHECK(run.out.find("\nratio: ") != std::string::npos);
}

}  // namespace scrutineer::test
