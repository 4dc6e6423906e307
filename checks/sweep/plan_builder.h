// The rungs of a sweep: the bounds in which real bugs have shown, the cheapest first. A subject
// says which of these bounds it has (`offer.h`), and gets a ladder of them.
//
// Rejected: all combinations of bounds in the order of their forecasts, as `grow` takes them. Its
// hundred rungs spend most of two minutes below the four terms that Figure 8 needs.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checks/sweep/plan.h"

namespace scrutineer::sweep {

/// One row of the table of rungs.
struct BoundsPreset {
  int servers = 3;
  int terms = 1;    // beyond the first state
  int entries = 1;  // likewise
  int crashes = 0;
  int inputs = 2;  // the budget of an input that has no end
  int queue = 0;   // room beyond the target's own
  int preemptions = 0;
  int signals = 0;
  int failed_writes = 0;
  int failed_dials = 0;
  int power_loss = 0;
  bool is_likely = false;  // see Ladder::likely
};

/// Its functions throw what Target::check_with throws.
class PlanBuilder {
 public:
  /// The target must outlive it.
  PlanBuilder(const Target& its_target, Assignments varied, Assignments raised);

  /// Returns the target's check with these further settings, as far as they are not fixed.
  [[nodiscard]] Check check_with(Assignments more) const;

  // ---- each adds an axis, unless the subject lacks the bound, or it is fixed

  /// With the values of one column of the table. They count from `first`.
  void add(const Check& check, std::string_view key, int BoundsPreset::* column, int first = 0);
  void add(const Check& check, const Fault& fault, int BoundsPreset::* column);
  /// One axis for the budgets of all inputs that have no end under these settings.
  void add_budgets(Assignments probe);
  /// With values of its own. It rises on no rung of the table.
  void add(Axis axis);
  /// Where the user has fixed the servers, their axis has one value.
  void keep_servers(const Check& usual);

  /// Leaves the members out of the states that only grow under these settings.
  void leave_out_counters(const Assignments& probe);
  /// Lets the report name this bound among the fixed ones.
  void show_as_fixed(const std::string& key) { fixed_.insert(key); }
  /// Lists the fixed settings and the rungs.
  [[nodiscard]] BoundsPlan finish(const Check& usual);

  const Target& target;
  BoundsPlan plan;

 private:
  struct Column {
    int BoundsPreset::* member = nullptr;  // null for an axis with values of its own
    int first = 0;
  };
  /// Whether the user has set or varied it.
  [[nodiscard]] bool is_fixed(std::string_view key) const;
  void push(Axis axis, Column column);
  void add_column(Axis axis, const Setting& setting, Column column);
  void list_fixed(const Settings& usual);
  [[nodiscard]] Bounds bounds_for(const BoundsPreset& preset) const;
  void list_bounds();

  std::set<std::string> fixed_;
  std::vector<Column> columns_;  // by axis
};

}  // namespace scrutineer::sweep
