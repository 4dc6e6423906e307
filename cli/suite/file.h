// Suites from a TOML file.
//
//   [defaults]                      # for every run
//   allow = ["max_term"]
//
//   [[run]]                         # one run for each number of servers
//   variant = "forget-term"
//   servers = [2, 3]
//   budget = { time = "10s" }
//   expect = { election_safety = { verdict = "violated", length = 6 } }
//
// `docs/ci.md` describes every key. A list in the place of a setting makes a matrix, whose cells
// are runs; `expect` may be a list too, whose elements speak of the cells that their `where` names.
#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <toml++/toml.h>

#include "checks/subject/subject.h"
#include "checks/suite/suite.h"
#include "cli/files/settings_file.h"
#include "cli/suite/kept_trace.h"

namespace scrutineer::cli {

/// The keys at the top of a suite's file.
inline const std::vector<std::string_view> keys_of_suite = {"title", "about", "questions",
                                                            "defaults", "run"};

/// Reads the file, and the settings files it names (from its own folder). Throws
/// ConfigurationError with file, line, key and the accepted values.
/// Node programs get ready meanwhile, within the budgets of their runs and the deadline.
[[nodiscard]] Suite read_suite_file(const std::string& path,
                                    std::optional<std::chrono::milliseconds> deadline = {});

/// Throws what `read_suite_file` would for the last `count` runs of a suite that is no file yet. It
/// starts only the programs of these runs.
void require_last_runs(const std::string& path, toml::table suite, std::size_t count);
/// Throws ConfigurationError for a key that neither suites nor the known protocols have.
void require_keys_of_run(const std::string& path, const toml::table& run);

// -------------------------------------------------------------------------------------------------
// What a run of a suite's file stands for: the cells of its matrix.

/// One cell: the values of the lists that it was chosen from, and the settings it amounts to.
struct SuiteCell {
  std::vector<std::pair<std::string, std::string>> coordinates;  // key, value as text; in order
  const Subject* protocol = nullptr;
  std::string variant;      // or the settings file, as it was named
  std::string description;  // see `description_of`
  Settings settings;
  SettingPlaces places;           // of the settings that come from a settings file
  const Variant* base = nullptr;  // on top of which the settings are
  std::set<std::string> allowed;  // by the settings file, as the following
  std::vector<std::string> properties;
  QuestionTable questions;
  std::vector<std::string> shown;
  GivenTimes times;
};

/// The cells of `run`, whose settings come on top of those in `defaults`. Order: that of the keys
/// (variant, then settings, then guards), the last one fastest. A `trace` takes the place of the
/// settings in `defaults`. Throws ConfigurationError.
[[nodiscard]] std::vector<SuiteCell> cells_of(const std::string& path, const toml::table& run,
                                              const toml::table& defaults,
                                              const std::optional<KeptTrace>& trace);

/// Throws ConfigurationError at `node` if a suite cannot have so many runs. To be asked before they
/// are made.
void require_few_runs(const std::string& path, const toml::node& node, std::size_t count);

/// "raft", or "raft/servers=3/network=duplicating". `name` is what the file calls the run; empty:
/// the variant's name, which then is no coordinate of its own.
[[nodiscard]] std::string cell_name(const std::string& name, const SuiteCell& cell);

// -------------------------------------------------------------------------------------------------
// `expect` of a run in a suite's file.

/// What `expect` (a table, or a list of tables with `where`) says of this cell; later tables win
/// over earlier ones, key by key. Throws ConfigurationError, also for a property that `run` does
/// not check.
void take_expectation(SuiteRun& run, const std::string& path, const toml::node& expect,
                      const SuiteCell& cell);

/// Throws ConfigurationError for a `where` of `expect` that is true of none of the cells.
void require_wheres_met(const std::string& path, const toml::node& expect,
                        const std::vector<SuiteCell>& cells);

}  // namespace scrutineer::cli
