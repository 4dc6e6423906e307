// A signal ends `scrutineer hunt`.
#include <doctest/doctest.h>

#include <csignal>

#include "tests/cli/json_run.h"
#include "tests/cli/running_program.h"

namespace scrutineer::test {
namespace {

const std::string endless_hunt = "hunt raft --servers 5 --max-term 4 --set max_entries=2";

}  // namespace

TEST_CASE("hunt: a signal ends it with a report") {
  const TemporaryFolder folder;
  RunningProgram program(folder, endless_hunt + " --time-limit 1h --quiet");
  program.wait_until_caught(SIGINT);
  program.send(SIGINT);
  const ProgramResult result = program.wait(120);
  CHECK(result.exit_status == 130);
  CHECK(has(result.out, "the search was interrupted; nothing is proved\n"));
}

}  // namespace scrutineer::test
