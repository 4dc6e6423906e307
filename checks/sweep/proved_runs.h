// The searches of a sweep as the runs of a suite: for a gate, and for the reports of CI.
#pragma once

#include <string>
#include <vector>

#include "checks/suite/reports/suite_report.h"
#include "checks/sweep/results.h"

namespace scrutineer::sweep {

/// Returns "servers 3, max_term 2, max_crashes 1".
[[nodiscard]] std::string bounds_text(const Attempt& proof);

struct ProvedRun {
  SuiteRun run;  // it allows what this proof alone has not put to the test, if another one has
  const Attempt* proof;
};
/// The judged proofs that no larger one includes.
[[nodiscard]] std::vector<ProvedRun> proved_runs(const SweepResult& result);
/// The same, and runs that repeat the clean hunts and the first situations of recovery.
[[nodiscard]] std::vector<ProvedRun> gate_runs(const SweepResult& result);
/// The lines that say which bounds a gate with these runs has.
[[nodiscard]] std::string gate_text(const std::vector<ProvedRun>& runs, const std::string& file);
/// The proofs and the findings as runs. A sweep that has earned no verdict has one more run.
[[nodiscard]] SuiteReport suite_report_of(const SweepResult& result, const Check& check);

}  // namespace scrutineer::sweep
