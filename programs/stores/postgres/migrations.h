// Finds a project's files of migrations, and puts them into the order in which their tool runs
// them.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "programs/stores/postgres/scripts.h"

namespace scrutineer::postgres {

struct Migrations {
  std::vector<Script> scripts = {};
  /// Each sentence names files that do not run. Their tool would not run those of `skipped` either.
  std::vector<std::string> skipped = {}, warnings = {};
};

/// `path` is a file, a folder or a pattern such as "db/*.up.sql", relative to `folder`. Throws
/// kit::Refusal if it has no migration.
[[nodiscard]] Migrations migrations_in(const std::filesystem::path& folder,
                                       const std::string& path);

/// Returns the folder of all migrations if another one mentions a table that this file creates.
/// Otherwise the file is enough, and each further table would slow each step.
[[nodiscard]] std::filesystem::path migrations_needed_with(const std::filesystem::path& file);

}  // namespace scrutineer::postgres
