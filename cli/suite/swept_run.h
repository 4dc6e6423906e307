// The runs that sweeps have written into a gate, and which of them checks all that another does.
//
// Runs are compared as the file has them. No program starts for that, so it also works after a
// signal, and beside runs of programs that this machine cannot build.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include <toml++/toml.h>

#include "checks/subject/subject.h"

namespace scrutineer::cli {

struct SweptRun {
  enum class Kind : std::uint8_t { proof, hunt, recovery, simulation };

  Kind kind = Kind::proof;
  /// With higher values of these, a search or a sample has all that it had before.
  std::map<std::string, std::int64_t> bounds;
  std::map<std::string, std::int64_t> other_settings;
  std::set<std::string> properties;  // The set is empty for the defaults.
  std::set<std::string> excused;     // These remarks and unreached witnesses do not fail the run.
  std::set<std::string> keeps;
  std::int64_t samples = 0, seed = 0;
  std::chrono::milliseconds time_max = std::chrono::milliseconds::max();

  /// Returns whether this run checks all that `other` does.
  [[nodiscard]] bool includes(const SweptRun& other) const;
  /// Returns whether `other` only takes other random runs of what this one simulates.
  [[nodiscard]] bool simulates_same(const SweptRun& other) const;
};

/// Returns the run's own value, or that of the suite's `[defaults]`; null if neither has one.
[[nodiscard]] const toml::node* value_in_run(const toml::table& suite, const toml::table& run,
                                             std::string_view key);

/// Returns nothing for a run that no sweep could have written, such as a matrix. `usual` has the
/// subject's default settings, and `bound_keys` names those that are bounds. Throws
/// ConfigurationError for a key or a value that the subject does not accept.
/// REQUIRES: the run checks that subject.
[[nodiscard]] std::optional<SweptRun> read_swept_run(const std::string& path,
                                                     const toml::table& suite,
                                                     const toml::table& run, const Settings& usual,
                                                     const std::set<std::string>& bound_keys);

}  // namespace scrutineer::cli
