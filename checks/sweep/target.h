// What a sweep checks, and under which settings of the user's.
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
/// Each change comes last, and takes the place of an earlier value of its key.
[[nodiscard]] Assignments with_changes(Assignments settings, const Assignments& changes);

/// The target does not take these settings, or does not start under them.
class Unfit : public kit::RuleFault {
 public:
  using kit::RuleFault::RuleFault;
};

/// What the user has named.
struct Target {
  /// Returns its check with these further settings. Throws Unfit.
  std::function<Check(const Assignments&)> check_with;
  std::set<std::string> fixed;  // the keys that the user has set
};

/// All combinations of values of these settings, the values of `settings` first. Throws
/// SettingError.
[[nodiscard]] std::vector<Assignments> variations(const Settings& settings,
                                                  const std::vector<std::string>& keys);

}  // namespace scrutineer::sweep
