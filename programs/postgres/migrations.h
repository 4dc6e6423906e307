// Finds and reads a project's files of migrations.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace scrutineer::postgres {

struct Script {
  std::string name;  // An error names the script like this.
  std::string sql;
};

/// `path` is a file, a folder or a pattern such as "db/*.up.sql", relative to `folder`. Returns the
/// files in the order of their numbers, without the parts that undo a migration. Throws
/// kit::Refusal if there is none.
[[nodiscard]] std::vector<Script> migrations_in(const std::filesystem::path& folder,
                                                const std::string& path);

}  // namespace scrutineer::postgres
