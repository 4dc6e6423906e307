// Finds a project's files of migrations, and puts them into the order in which their tool runs
// them. Each file runs in one transaction, unless its tool would run it without one.
//
// - golang-migrate, Diesel, Prisma: `1_a.down.sql` and `down.sql` are left out. Each migration may
//   have its own folder.
// - goose, dbmate, sql-migrate, tern: the part below `-- +goose Down` or the like is left out.
// - Flyway: the versions run in their order, and then the `R__` files. `U` files are left out, and
//   a `B` file replaces the versions up to its own. `beforeMigrate` and `afterMigrate` run.
//   Placeholders are not replaced.
// - yoyo: `.rollback.sql` is left out. `-- depends:` and `-- transactional: false` count.
// - pg_dump, as plain text: the rows of `COPY` are loaded.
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
