// A suite's file that sweeps write to: --add-to-suite appends a finding, and --write-suite appends
// proofs and samples. The user may have edited the file, so its text stays as it is. A run goes
// only if a sweep has written it, nobody has added to it, and another run checks all that it does.
#pragma once

#include <string>
#include <vector>

#include "checks/sweep/proved_runs.h"

namespace scrutineer::cli {

/// Throws ConfigurationError unless a run can be appended to the file, which need not exist, and
/// its runs of this subject have valid keys and values.
void require_gate(const std::string& path, const Subject& subject);

/// Writes the finding's trace beside the file, and appends its run, unless the file has that run.
/// Returns a sentence about it. `settings_file`: the sweep's target, if it is one. Throws
/// ConfigurationError, and leaves the file alone, if the command `suite` would reject that run.
std::string add_to_gate(const std::string& path, const sweep::Finding& finding,
                        const std::string& settings_file);

struct WrittenGate {
  std::string text;  // The text is empty if the file has nothing to gain or to lose.
  std::string report;
};

/// Returns what --write-suite writes to `path`. `subject` has the sweep's default settings, and
/// `properties` are the names that the user has typed. Throws ConfigurationError if the command
/// `suite` would reject a new run. REQUIRES: the result has runs for a gate.
[[nodiscard]] WrittenGate gate_after(const sweep::SweepResult& result, const Subject& subject,
                                     const std::vector<std::string>& properties,
                                     const std::string& path);

}  // namespace scrutineer::cli
