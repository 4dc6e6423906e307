// The exit statuses of verdicts, and the agreement of cli::run with the real program.
#include <doctest/doctest.h>

#include "checks/subject/exit_status.h"
#include "tests/cli/json_run.h"

namespace scrutineer::test {

TEST_CASE("cli: the real program says and returns the same as the one in this process") {
  for (const std::string& line :
       std::vector<std::string>{"check split-brain --quiet", "list", "check --servers 2 --quiet"}) {
    CAPTURE(line);
    const ProgramResult inside = run_line(line);
    const ProgramResult real = run_scrutineer(line);
    CHECK(real.out == inside.out);
    CHECK(real.err == inside.err);
    CHECK(real.exit_status == inside.exit_status);
  }
}

TEST_CASE("cli: every verdict has its own exit status") {
  CHECK(exit_status_of(Verdict::holds) == 0);
  CHECK(exit_status_of(Verdict::violated) == 1);
  CHECK(exit_status_of(Verdict::incomplete) == 2);
  CHECK(exit_status_of(Verdict::expectation_not_met) == 3);
}

}  // namespace scrutineer::test
