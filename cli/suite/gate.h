// A suite's file that sweeps write to: --add-to-suite appends a finding, and --write-suite replaces
// all but the findings. The user may have edited the file, so its text stays as it is.
#pragma once

#include <string>

#include "checks/sweep/proved_runs.h"

namespace scrutineer::cli {

/// Throws ConfigurationError unless a run can be appended to the file, which need not exist.
void require_gate(const std::string& path);

/// Writes the finding's trace beside the file, and appends its run, unless the file has that run.
/// Returns a sentence about it. `settings_file`: the sweep's target, if it is one.
std::string add_to_gate(const std::string& path, const sweep::Finding& finding,
                        const std::string& settings_file);

/// Returns the text of the runs that have a trace or simulate; empty if there is no such file.
/// Throws ConfigurationError if the file seems to have some, but cannot be read.
[[nodiscard]] std::string kept_runs_in(const std::string& path);

struct WrittenGate {
  std::string text;
  std::vector<sweep::ProvedRun> new_runs;
  bool has_all_old_runs = false;
};

/// Returns what --write-suite writes to `path`. An incomplete sweep only adds runs, since
/// it must not drop the proofs of an existing gate. `properties` are the names that the user has
/// typed.
[[nodiscard]] WrittenGate gate_after(const sweep::SweepResult& result,
                                     const std::vector<std::string>& properties,
                                     const std::string& path);

}  // namespace scrutineer::cli
