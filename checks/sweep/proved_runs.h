// Converts the searches of a sweep into the runs of a suite, for gates and for CI reports.
#pragma once

#include <string>
#include <vector>

#include "checks/suite/reports/suite_report.h"
#include "checks/sweep/results.h"

namespace scrutineer::sweep {

/// Returns "servers 3, max_term 2, max_crashes 1".
[[nodiscard]] std::string bounds_text(const Attempt& proof);

struct ProvedRun {
  SuiteRun run;  // The run lets a property stay untested if another proof has tested it.
  const Attempt* proof;
};
/// Returns the run's name without the faults that it lacks: "sweep/servers=3/max_term=2".
[[nodiscard]] std::string short_name(const ProvedRun& one);
/// Returns the validated proofs that no larger proof includes.
[[nodiscard]] std::vector<ProvedRun> proved_runs(const SweepResult& result);
/// Returns `proved_runs`, plus runs that repeat the clean hunts and the start of the recovery
/// sample or of the simulations. An incomplete sweep has only its simulations, since its proofs are
/// too small for a gate to say that anything holds.
[[nodiscard]] std::vector<ProvedRun> gate_runs(const SweepResult& result);
/// Returns the report's lines that list the new `runs` of the suite in `file`. The two counts are
/// of its earlier runs.
[[nodiscard]] std::string gate_text(const std::vector<ProvedRun>& runs, const std::string& file,
                                    std::size_t kept, std::size_t replaced);
/// Reports each proof and each finding as one run. If the sweep neither holds nor is violated, one
/// more run gives the reason.
[[nodiscard]] SuiteReport suite_report_of(const SweepResult& result, const Check& check);

}  // namespace scrutineer::sweep
