// The rungs of a sweep: the bounds in which real bugs have shown, the cheapest first.
//
// Rejected: all combinations of bounds in the order of their forecasts, as `grow` takes them. Its
// hundred rungs spend most of two minutes below the four terms that Figure 8 needs.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checks/subject/subject.h"
#include "model/kit/condition.h"

namespace scrutineer::sweep {

/// Keys and values, as `--set` takes them.
using Assignments = std::vector<std::pair<std::string, std::string>>;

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

/// One bound that the sweep raises.
struct Axis {
  std::vector<std::string> keys;  // several budgets rise together
  std::vector<int> values;
  std::size_t column;  // of the table of rungs
  /// A bound on time, whose last value is `no_bound`. The sweep goes beyond what the user has set.
  bool is_of_time = false;

  [[nodiscard]] std::string text_at(std::size_t place) const {
    return values[place] == no_bound ? "any" : std::to_string(values[place]);
  }
};

/// For each axis, a place among its values.
using Rung = std::vector<std::size_t>;

/// Whether every run within `inner` is one within `outer`.
[[nodiscard]] bool includes(const Rung& outer, const Rung& inner);

/// The rungs for one choice of the varied settings.
struct Ladder {
  Assignments varied;
  std::vector<Axis> axes = {};  // the first is of servers, and may have one value
  std::vector<Rung> rungs = {};
  Assignments fixed = {};               // the other settings around the nodes that matter
  bool is_blind = false;                // nobody could tell whether it elects
  bool has_covers = true;               // else its proofs are plain checks
  std::vector<std::string> notes = {};  // what it has decided for the user
  bool has_margins = false;             // it has one rung, and `margins.h` adds the others
  Assignments raised = {};              // the program's own settings, as it has asked for them

  /// The varied settings and the bounds, without the keys that the user has set.
  [[nodiscard]] Assignments settings_of(const Rung& rung, const Target& target) const;
  /// The place of this bound's axis, if the sweep raises it.
  [[nodiscard]] std::optional<std::size_t> place_of(std::string_view key) const;
  /// Whether the axis is of crashes, signals, failed writes or failed dials; and whether the rung
  /// raises such an axis.
  [[nodiscard]] bool is_of_fault(std::size_t axis) const;
  [[nodiscard]] bool has_fault(const Rung& rung) const;
  [[nodiscard]] int servers_of(const Rung& rung) const { return axes[0].values[rung[0]]; }
};

/// Counts terms and entries from the first state, and finds the inputs that need a budget. Throws
/// what `check_with` throws.
[[nodiscard]] Ladder ladder_for(const Target& target, Assignments varied, Assignments raised = {});

/// All combinations of values of these settings, the values of `settings` first. Throws
/// SettingError.
[[nodiscard]] std::vector<Assignments> variations(const Settings& settings,
                                                  const std::vector<std::string>& keys);

}  // namespace scrutineer::sweep
