// Builds the plan of a sweep from a list of presets: bounds within which real bugs have shown, the
// cheapest first. The subject's offer (`offer.h`) says which axes it has.
//
// The sweep does not try all combinations in the order of their forecast costs, as `grow` does.
// That would spend most of two minutes below the four terms that Figure 8 of the Raft paper needs.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checks/sweep/plan.h"

namespace scrutineer::sweep {

/// One set of bounds, independent of any subject. Each numeric member is a *column* for one axis.
struct BoundsPreset {
  int servers = 3;
  int terms = 1;    // Terms count from the term of the initial state.
  int entries = 1;  // Entries count from the log of the initial state.
  int crashes = 0;
  int inputs = 2;  // Each input that keeps making new states gets this budget.
  int queue = 0;   // This number is added to the target's own max_queue.
  int preemptions = 0;
  int events = 0;    // Each fault that comes from the operating system gets this bound.
  int switches = 0;  // The program turns on its own faults, such as a power loss.
  int clients = 0;   // A run has at most this many puts, and as many gets.
  bool has_events_alone = false;  // The sweep tries each kind of event without the others.
  bool is_likely = false;         // The bounds also go into `BoundsPlan::likely`.
};

/// The functions throw Unfit if the target rejects some settings.
class PlanBuilder {
 public:
  /// The target must outlive the builder.
  PlanBuilder(const Target& its_target, Assignments varied, Assignments raised);

  /// Returns the target's check with these further settings, except for any that the user has
  /// fixed.
  [[nodiscard]] Check check_with(Assignments more) const;

  // ---- each function adds an axis, unless the subject lacks the setting or the user has fixed it

  /// The axis takes its values from one column of the presets, plus `first`.
  void add(const Check& check, std::string_view key, int BoundsPreset::* column, int first = 0);
  void add(const Check& check, Fault fault);
  /// The axis bounds all inputs that keep making new states under the settings `probe`.
  void add_budgets(Assignments probe);
  /// The axis brings its own values, and no preset raises it.
  void add(Axis axis);
  /// Adds a `servers` axis with a single value, if the user has fixed that setting.
  void keep_servers(const Check& usual);

  /// Hides the members of the state that only grow under the settings `probe`.
  void leave_out_counters(const Assignments& probe);
  /// Lets the report name this bound among the fixed ones.
  void show_as_fixed(const std::string& key) { fixed_.insert(key); }
  /// Returns the plan. The builder must not be used afterwards.
  [[nodiscard]] BoundsPlan finish(const Check& usual);

  const Target& target;
  BoundsPlan plan;

 private:
  struct Column {
    int BoundsPreset::* member = nullptr;  // The member is null for an axis with values of its own.
    int first = 0;
  };
  /// Returns whether the user has set or varied this setting.
  [[nodiscard]] bool is_fixed(std::string_view key) const;
  void push(Axis axis, Column column);
  void add_column(Axis axis, const Setting& setting, Column column);
  void list_fixed(Settings usual);
  [[nodiscard]] Bounds bounds_for(const BoundsPreset& preset) const;
  void list_bounds();

  std::set<std::string> fixed_;
  std::vector<Column> columns_;  // Each axis has its column at `Axis::index`.
};

}  // namespace scrutineer::sweep
