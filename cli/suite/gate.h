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

/// Removes the runs whose names the gate has among its kept runs; with `keeps_all`, among all.
[[nodiscard]] std::vector<sweep::ProvedRun> runs_missing_in(const std::string& path,
                                                            std::vector<sweep::ProvedRun> runs,
                                                            bool keeps_all);

/// Returns the text of an existing gate with these runs added; "" if the file has no runs yet.
[[nodiscard]] std::string gate_with(const std::string& path,
                                    const std::vector<sweep::ProvedRun>& runs);

}  // namespace scrutineer::cli
