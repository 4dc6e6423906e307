// The plan of a sweep: which bounds it raises, and which combinations of them it tries.
//
// An *axis* is one bound with the values that it may take, such as max_term with 1, 2, 3 and 4. A
// `Bounds` object chooses one value on each axis.
#pragma once

#include <compare>
#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checks/sweep/target.h"
#include "model/kit/bounds.h"

namespace scrutineer::sweep {

using kit::Fault;
using kit::row_of;

/// For each fault, the lowest bound that still allows a given run. A missing fault is unknown.
using LeastBounds = std::map<Fault, int>;

struct Axis {
  // Most axes have one setting, but the budgets of inputs share an axis.
  std::vector<std::string> keys;
  std::vector<int> values;          // The values ascend, and the last may be `no_bound`.
  std::optional<Fault> fault = {};  // The axis bounds this fault, if any.
  bool may_exceed_users_bound = false;
  std::size_t index = 0;  // The axis has this position in `BoundsPlan::axes`.

  [[nodiscard]] const std::string& key() const { return keys.front(); }
  [[nodiscard]] std::size_t last_position() const { return values.size() - 1; }
  [[nodiscard]] bool is_switch() const { return fault && row_of(*fault).is_switch(); }
  [[nodiscard]] bool is_event() const { return fault && row_of(*fault).is_event(); }
  [[nodiscard]] bool counts_ticks() const { return fault && row_of(*fault).counts_ticks(); }
  [[nodiscard]] std::string text_at(std::size_t position) const {
    if (is_switch()) return values.at(position) != 0 ? "true" : "false";
    return values.at(position) == no_bound ? "any" : std::to_string(values[position]);
  }
  /// A preemption is not a failure: it only reorders a node's own steps.
  [[nodiscard]] bool is_failure_axis() const { return fault && fault != Fault::preemption; }
};

/// The bounds of one search. For each axis of a plan, it holds a position in `Axis::values`.
class Bounds {
 public:
  /// Makes the lowest bounds of a plan with this many axes.
  explicit Bounds(std::size_t axes) : positions_(axes) {}

  [[nodiscard]] std::size_t position_on(const Axis& axis) const {
    return positions_.at(axis.index);
  }
  [[nodiscard]] int value_on(const Axis& axis) const { return axis.values.at(position_on(axis)); }
  [[nodiscard]] bool raises(const Axis& axis) const { return position_on(axis) > 0; }
  [[nodiscard]] Bounds with(const Axis& axis, std::size_t position) const;

  /// Returns whether these bounds allow every run that `inner` allows. Bounds with different
  /// numbers of servers never include each other.
  [[nodiscard]] bool includes(const Bounds& inner) const;

  auto operator<=>(const Bounds&) const = default;

 private:
  std::vector<std::size_t> positions_;
};

/// The axes and the bounds to try, for one combination of the settings in `--vary`.
struct BoundsPlan {
  Assignments varied;
  Assignments raised = {};  // The subject has requested these higher values for its own settings.
  /// Settings that hide growing members of the state. The scheduler undoes them if a member
  /// matters.
  Assignments guessed = {};
  std::vector<Axis> axes = {};  // The first axis is always `servers`, even with a single value.
  // The cheapest come first. A strategy may try others too.
  std::vector<Bounds> bounds_to_try = {};
  std::vector<Bounds> likely = {};  // Most real bugs show within these few bounds.
  Assignments elections_only = {};  // These settings disable the inputs that only leaders take.
  Assignments fixed = {};           // The report lists these settings as fixed.
  // The notes tell the user what the sweep has decided by itself.
  std::vector<std::string> notes = {};
  std::string unobservable_reason = {};  // If set, this says why no election can be observed.
  /// The nodes may lead side by side for a while, so only the sample of recovery tests the
  /// election.
  bool lacks_terms = false;
  bool has_covers = true;           // Proofs may use the covering search.
  bool needs_trial = false;         // A search of one state first looks for a mistake in the view.
  bool has_short_headings = false;  // The report abbreviates the headings of its columns.

  struct Recovery {
    Bounds bounds;  // The random walks stay within these bounds.
    bool tests_invariants = true;
    std::string obstacle = {};
  };
  // The plan always has a value here after `PlanBuilder::finish`.
  std::optional<Recovery> recovery = {};

  /// Real code with real timers has these; see `simulating.h`.
  struct Simulation {
    Assignments settings;
    int weight = 1;  // Its share of the time is in proportion to this.
    /// The code may be written for other settings. So an error is no surprise, and no gate has it.
    bool is_extra = false;
    std::vector<Fault> switches = {};  // `settings` turns on these faults.
  };
  std::vector<Simulation> simulations = {};
  bool has_margins = false;  // The subject is a lease.

  [[nodiscard]] const Axis& servers() const { return axes.at(0); }
  [[nodiscard]] std::span<const Axis> other_axes() const { return std::span(axes).subspan(1); }
  /// Both return null if the sweep does not raise this bound.
  [[nodiscard]] const Axis* axis_of(std::string_view key) const;
  [[nodiscard]] const Axis* axis_of(Fault fault) const;

  [[nodiscard]] int servers_of(const Bounds& bounds) const { return bounds.value_on(servers()); }
  /// Returns whether the bounds allow any fault other than a preemption.
  [[nodiscard]] bool has_failure(const Bounds& bounds) const;
  /// Adds one server, or allows the axis's fault once. REQUIRES: the axis has a higher value.
  [[nodiscard]] Bounds with_one_more(const Bounds& bounds, const Axis& axis) const;
  /// Returns the smallest bounds with at least these values; nothing if an axis ends too soon.
  [[nodiscard]] std::optional<Bounds> bounds_with(
      const std::map<std::string_view, int>& least) const;
  /// Lowers each fault's bound as far as `least` allows.
  [[nodiscard]] Bounds lowered(Bounds bounds, const LeastBounds& least) const;
  /// Returns the settings of a search within these bounds. Settings that the user has fixed are
  /// left out.
  [[nodiscard]] Assignments settings_of(const Bounds& bounds, const Target& target) const;
};

}  // namespace scrutineer::sweep
