// The proofs and the findings of a sweep as the text of a suite's file.
#pragma once

#include <string>
#include <vector>

#include "checks/sweep/proved_runs.h"

namespace scrutineer::cli {

/// `properties`: as the user has named them. `path`: where the file will be, since it names other
/// files from its own folder. `kept`: the text of runs that come first.
[[nodiscard]] std::string suite_text(const std::vector<sweep::ProvedRun>& proofs,
                                     std::vector<std::string> properties, const std::string& path,
                                     const std::string& kept);

/// The keys of a run that name the finding's subject. `settings_file`: the sweep's target, if it is
/// one.
[[nodiscard]] std::string subject_text(const sweep::Finding& finding,
                                       const std::string& settings_file, const std::string& path);
/// The run that keeps a finding. `subject`: from `subject_text`. `trace`: a file beside the
/// suite's.
[[nodiscard]] std::string finding_run_text(const sweep::Finding& finding,
                                           const std::string& subject, const std::string& trace);

/// Returns runs that can be appended to any suite at `path`, since each names its subject.
[[nodiscard]] std::string further_runs_text(const std::vector<sweep::ProvedRun>& runs,
                                            const std::string& path);

}  // namespace scrutineer::cli
