// The proofs and the findings of a sweep as the text of a suite's file.
#pragma once

#include <string>
#include <vector>

#include <toml++/toml.h>

#include "checks/sweep/proved_runs.h"

namespace scrutineer::cli {

/// Returns the title and the defaults of a new suite. `properties`: as the user has named them.
/// `path`: where the file will be, since it names other files from its own folder.
[[nodiscard]] std::string suite_head(const sweep::ProvedRun& first,
                                     const std::vector<std::string>& properties,
                                     const std::string& path);
/// Returns a run to append to a suite. It overrides each default that would change what it checks.
[[nodiscard]] std::string run_text(const sweep::ProvedRun& one,
                                   const std::vector<std::string>& properties,
                                   const std::string& path, const toml::table& defaults);
/// Returns the line that names the subject, such as `go = "election"`.
[[nodiscard]] std::string subject_line(const Subject& subject, const std::string& path);
/// Returns whether these lines have a comment that `run_text` does not write. A text with a `#`
/// counts too.
[[nodiscard]] bool has_users_comment(const std::string& lines);

/// The keys of a run that name the finding's subject. `settings_file`: the sweep's target, if it is
/// one.
[[nodiscard]] std::string subject_text(const sweep::Finding& finding,
                                       const std::string& settings_file, const std::string& path);
/// The run that keeps a finding. `subject`: from `subject_text`. `trace`: a file beside the
/// suite's.
[[nodiscard]] std::string finding_run_text(const sweep::Finding& finding,
                                           const std::string& subject, const std::string& trace);

}  // namespace scrutineer::cli
