// The bounds that a sweep raises, and their combinations.
//
// An *axis* is one bound with the values that it may take, such as max_term with 1, 2, 3 and 4. A
// *rung* has one value on each axis.
#pragma once

#include <compare>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checks/sweep/faults.h"
#include "checks/sweep/target.h"

namespace scrutineer::sweep {

struct Axis {
  std::vector<std::string> keys;  // several budgets rise together
  std::vector<int> values;        // ascending; the last may be `no_bound`
  const Fault* fault = nullptr;   // that it bounds, if any
  bool may_exceed_users_bound = false;
  std::size_t index = 0;  // in its ladder

  [[nodiscard]] const std::string& key() const { return keys.front(); }
  [[nodiscard]] std::size_t last_position() const { return values.size() - 1; }
  [[nodiscard]] bool is_switch() const { return fault != nullptr && fault->is_switch(); }
  [[nodiscard]] std::string text_at(std::size_t position) const {
    if (is_switch()) return values.at(position) != 0 ? "true" : "false";
    return values.at(position) == no_bound ? "any" : std::to_string(values[position]);
  }
  /// A preemption is only another order of a node's own steps.
  [[nodiscard]] bool bounds_failures() const {
    return fault != nullptr && fault != &faults::preemption;
  }
};

/// For each axis of a ladder, a place among its values.
class Bounds {
 public:
  /// The lowest rung of a ladder with so many axes.
  explicit Bounds(std::size_t axes) : positions_(axes) {}

  [[nodiscard]] std::size_t position_on(const Axis& axis) const {
    return positions_.at(axis.index);
  }
  [[nodiscard]] int value_on(const Axis& axis) const { return axis.values.at(position_on(axis)); }
  [[nodiscard]] bool raises(const Axis& axis) const { return position_on(axis) > 0; }
  [[nodiscard]] Bounds with(const Axis& axis, std::size_t position) const;

  /// Whether every run within `inner` is one within this rung. That needs the same servers.
  [[nodiscard]] bool includes(const Bounds& inner) const;

  auto operator<=>(const Bounds&) const = default;

 private:
  std::vector<std::size_t> positions_;
};

/// The axes and the rungs for one choice of the varied settings.
struct BoundsPlan {
  Assignments varied;
  Assignments raised = {};                 // the subject's own settings, as it has asked for them
  Assignments guessed = {};                // they end a growth; a refusal takes them back
  std::vector<Axis> axes = {};             // the first is of servers, and may have one value
  std::vector<Bounds> bounds_to_try = {};  // the cheapest first; a strategy may try others too
  std::vector<Bounds> likely = {};         // the few of them on which most real bugs show
  Assignments elections_only = {};         // they take away all that a node does while it leads
  Assignments fixed = {};                  // the other settings around the nodes that matter
  std::vector<std::string> notes = {};     // what it has decided for the user
  std::string unobservable_reason = {};    // why nobody could tell whether it elects; usually empty
  bool has_covers = true;                  // else its proofs are plain checks
  bool needs_trial = false;                // a search of one state may show a slip in the rules
  bool has_short_headings = false;         // shortens the heads of the columns in a report

  struct Recovery {
    Bounds bounds;  // the bounds of its walks
    bool tests_invariants = true;
    std::string obstacle = {};
  };
  std::optional<Recovery> recovery = {};  // the maker sets it

  [[nodiscard]] const Axis& servers() const { return axes.at(0); }
  [[nodiscard]] std::span<const Axis> other_axes() const { return std::span(axes).subspan(1); }
  /// Null if the sweep does not raise this bound.
  [[nodiscard]] const Axis* axis_of(std::string_view key) const;
  [[nodiscard]] const Axis* axis_of(const Fault& fault) const;

  [[nodiscard]] int servers_of(const Bounds& bounds) const { return bounds.value_on(servers()); }
  /// Whether the rung allows any fault but a preemption.
  [[nodiscard]] bool has_failure(const Bounds& bounds) const;
  /// Adds one server or one such fault to the rung. REQUIRES: the axis has a higher value.
  [[nodiscard]] Bounds with_one_more(const Bounds& bounds, const Axis& axis) const;
  /// The lowest rung within this one that has room for a run with these bounds.
  [[nodiscard]] Bounds lowered(Bounds bounds, const LeastBounds& least) const;
  /// The varied settings and the bounds, without the keys that the user has set.
  [[nodiscard]] Assignments settings_of(const Bounds& bounds, const Target& target) const;
};

}  // namespace scrutineer::sweep
