// The result of a sweep for people, for programs, and as a suite.
#pragma once

#include <string>
#include <vector>

#include "checks/report/coverage.h"
#include "checks/suite/reports/suite_report.h"
#include "checks/sweep/sweep.h"

namespace scrutineer::sweep {

/// What only the command line knows of a sweep.
struct Invocation {
  std::string program;              // the name of this one
  std::vector<std::string> target;  // the words that name the target and its settings
  Assignments not_varied;           // a node program's own settings
  std::vector<std::string> assumptions;
};

/// The words of the command that finds it again.
[[nodiscard]] std::vector<std::string> command_for(const Finding& finding,
                                                   const Invocation& invocation);
/// The line that says what the finding needs.
[[nodiscard]] std::string needs_text(const Finding& finding);
/// The table of rungs, and what the sweep has left out.
[[nodiscard]] std::string table_text(const SweepResult& result, const Invocation& invocation);
/// The verdict. Unless a property is violated, the largest proved bounds follow, and the faults
/// that no proof had.
[[nodiscard]] std::string verdict_text(const SweepResult& result);
/// The code that has run in any search up to the last proof; null if the target does not tell.
[[nodiscard]] SharedCoverage coverage_of(const SweepResult& result);
/// `docs/json.md` has the members.
[[nodiscard]] std::string json_text(const SweepResult& result, const Invocation& invocation);

struct ProvedRun {
  SuiteRun run;  // it allows what this proof alone has not put to the test, if another one has
  const Attempt* proof;
};
/// The judged proofs that no larger one includes.
[[nodiscard]] std::vector<ProvedRun> proved_runs(const SweepResult& result);
/// The lines that say which bounds a gate with these runs has.
[[nodiscard]] std::string gate_text(const std::vector<ProvedRun>& runs, const std::string& file);
/// The proofs and the findings as runs. A sweep that has earned no verdict has one more run.
[[nodiscard]] SuiteReport suite_report_of(const SweepResult& result, const Check& check);

}  // namespace scrutineer::sweep
