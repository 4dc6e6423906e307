// Signals end `scrutineer simulate`.
#include <doctest/doctest.h>

#include <csignal>

#include "tests/cli/running_program.h"

namespace scrutineer::test {

TEST_CASE("simulate: a signal ends the walks with the report written first") {
  for (const auto& [number, exit_status] : {std::pair(SIGINT, 130), {SIGTERM, 143}}) {
    const TemporaryFolder folder;
    RunningProgram program(folder, "simulate raft --walks 1000G --seed 1");
    program.wait_until_caught(number);
    program.wait_until_worked(0.1);
    program.send(number);
    const ProgramResult result = program.wait(is_sanitized ? 120 : 20);
    CHECK(result.exit_status == exit_status);
    CHECK(has(result.out, "\nwalks       "));
    CHECK(has(result.out, " met no violation, then it was interrupted; nothing is proved\n"));
    CHECK(has(result.out, "--seed 1\n"));
    CHECK(result.err.empty());
  }
}

TEST_CASE("simulate: a companion's violation found before the signal is reported") {
  const TemporaryFolder folder;
  RunningProgram program(folder,
                         "simulate ignore-higher-term --property single_leader --property "
                         "term_monotonic --continue --walks 1000G --seed 1 --quiet");
  program.wait_until_caught(SIGINT);
  program.wait_until_worked(is_sanitized ? 3 : 0.5);  // a few walks find it
  program.send(SIGINT);
  const ProgramResult result = program.wait(is_sanitized ? 120 : 20);
  CHECK(result.exit_status == 130);
  CHECK(result.out.starts_with("VIOLATED: single_leader in "));
}

}  // namespace scrutineer::test
