// The target of a sweep, and the lists of settings with which the sweep configures it.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checks/subject/subject.h"
#include "model/kit/condition.h"

namespace scrutineer::sweep {

/// Keys and values, as `--set` takes them.
using Assignments = std::vector<std::pair<std::string, std::string>>;

/// Returns "servers 3, max_term 2".
[[nodiscard]] std::string text_of(const Assignments& settings);
[[nodiscard]] bool has_key(const Assignments& settings, std::string_view key);
/// Appends the changes, and removes earlier values of the same keys.
[[nodiscard]] Assignments with_changes(Assignments settings, const Assignments& changes);

/// Thrown if the target rejects some settings, or does not start under them.
class Unfit : public kit::RuleFault {
 public:
  using kit::RuleFault::RuleFault;
};

/// The model or the code that the user has asked to check.
struct Target {
  /// Returns the target's check with these further settings. Throws Unfit.
  std::function<Check(const Assignments&)> check_with;
  std::set<std::string> fixed;  // The user has set these keys.
};

/// Returns all combinations of values for `keys`, beginning with the values in `settings`. Throws
/// SettingError.
[[nodiscard]] std::vector<Assignments> variations(const Settings& settings,
                                                  const std::vector<std::string>& keys);

}  // namespace scrutineer::sweep
