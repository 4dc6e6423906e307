// The proofs of a sweep as the text of a suite's file.
#pragma once

#include <string>
#include <vector>

#include "checks/sweep/proved_runs.h"

namespace scrutineer::cli {

/// `properties`: as the user has named them. `path`: where the file will be, since it names other
/// files from its own folder.
[[nodiscard]] std::string suite_text(const std::vector<sweep::ProvedRun>& proofs,
                                     std::vector<std::string> properties, const std::string& path);

}  // namespace scrutineer::cli
