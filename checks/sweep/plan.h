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
  bool passes_users_bound = false;
  std::size_t index = 0;  // in its ladder

  [[nodiscard]] const std::string& key() const { return keys.front(); }
  [[nodiscard]] std::size_t last_place() const { return values.size() - 1; }
  [[nodiscard]] bool is_switch() const { return fault != nullptr && fault->is_switch(); }
  [[nodiscard]] std::string text_at(std::size_t place) const {
    if (is_switch()) return values.at(place) != 0 ? "true" : "false";
    return values.at(place) == no_bound ? "any" : std::to_string(values[place]);
  }
  /// A preemption is only another order of a node's own steps.
  [[nodiscard]] bool is_of_failures() const {
    return fault != nullptr && fault != &faults::preemption;
  }
};

/// For each axis of a ladder, a place among its values.
class Rung {
 public:
  /// The lowest rung of a ladder with so many axes.
  explicit Rung(std::size_t axes) : places_(axes) {}

  [[nodiscard]] std::size_t place_on(const Axis& axis) const { return places_.at(axis.index); }
  [[nodiscard]] int value_on(const Axis& axis) const { return axis.values.at(place_on(axis)); }
  [[nodiscard]] bool raises(const Axis& axis) const { return place_on(axis) > 0; }
  [[nodiscard]] Rung with(const Axis& axis, std::size_t place) const;

  /// Whether every run within `inner` is one within this rung. That needs the same servers.
  [[nodiscard]] bool includes(const Rung& inner) const;

  auto operator<=>(const Rung&) const = default;

 private:
  std::vector<std::size_t> places_;
};

/// The axes and the rungs for one choice of the varied settings.
struct Ladder {
  Assignments varied;
  Assignments raised = {};              // the subject's own settings, as it has asked for them
  Assignments guessed = {};             // they end a growth; a refusal takes them back
  std::vector<Axis> axes = {};          // the first is of servers, and may have one value
  std::vector<Rung> rungs = {};         // the cheapest first; a strategy may try others too
  std::vector<Rung> likely = {};        // the few of them on which most real bugs show
  Assignments elections_only = {};      // they take away all that a node does while it leads
  Assignments fixed = {};               // the other settings around the nodes that matter
  std::vector<std::string> notes = {};  // what it has decided for the user
  std::string blindness = {};           // why nobody could tell whether it elects; usually empty
  bool has_covers = true;               // else its proofs are plain checks
  bool needs_trial = false;             // a search of one state may show a slip in the rules
  bool has_short_heads = false;         // shortens the heads of the columns in a report

  struct Recovery {
    Rung rung;  // the bounds of its walks
    bool tests_invariants = true;
    std::string obstacle = {};
  };
  std::optional<Recovery> recovery = {};  // the maker sets it

  [[nodiscard]] const Axis& servers() const { return axes.at(0); }
  [[nodiscard]] std::span<const Axis> other_axes() const { return std::span(axes).subspan(1); }
  /// Null if the sweep does not raise this bound.
  [[nodiscard]] const Axis* axis_of(std::string_view key) const;
  [[nodiscard]] const Axis* axis_of(const Fault& fault) const;

  [[nodiscard]] int servers_of(const Rung& rung) const { return rung.value_on(servers()); }
  /// Whether the rung allows any fault but a preemption.
  [[nodiscard]] bool has_failure(const Rung& rung) const;
  /// Adds one server or one such fault to the rung. REQUIRES: the axis has a higher value.
  [[nodiscard]] Rung with_one_more(const Rung& rung, const Axis& axis) const;
  /// The lowest rung within this one that has room for a run with these bounds.
  [[nodiscard]] Rung lowered(Rung rung, const LeastBounds& least) const;
  /// The varied settings and the bounds, without the keys that the user has set.
  [[nodiscard]] Assignments settings_of(const Rung& rung, const Target& target) const;
};

}  // namespace scrutineer::sweep
