// Finds out which conditions a lease survives, such as a crash or a third server. Exhaustive
// searches try them one at a time, hunts try each pair (`checks/sweep/pairs.h`), and directed runs
// try all of them at once.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "checks/sweep/pairs.h"
#include "programs/sweep/lease_searches.h"

namespace scrutineer::node {

/// All functions add their conditions to the lease's current base bounds.
class ConditionMargins {
 public:
  /// Adds the pair hunts to the lease's table. The arguments must outlive this object.
  ConditionMargins(LeaseSweep& lease, LeaseSearches& searches, MarginEstimator& estimator);

  /// Looks briefly for a violation under the cheap conditions, and adds no margins.
  void look_for_bugs();
  /// Tries to prove each condition, tries them together, and adds the margins.
  void prove_each();
  /// Tries the conditions together in this share of the time that is left, once for each base.
  void try_together(double share);
  /// Reports the known violations that need only one condition.
  void report_known_bugs();
  /// Adds a margin for each condition to the report, from what is known so far.
  void add_margins();

  /// Returns the settings that switch off the conditions under which a property is violated.
  [[nodiscard]] const sweep::Assignments& excluded() const { return excluded_; }
  /// Returns whether `add_margins` has met a violation without a trace. The sweep then cannot hold.
  [[nodiscard]] bool lacks_trace() const { return lacks_trace_; }

 private:
  using Result = LeaseSearches::Result;

  [[nodiscard]] Margin margin_of(const sweep::Axis& axis);
  void exclude(const sweep::Axis& axis);
  [[nodiscard]] LeaseSweep::Axes open_conditions() const;
  [[nodiscard]] sweep::Bounds with_open_conditions() const;
  [[nodiscard]] sweep::Bounds with_fewer_conditions(sweep::Bounds bounds);
  sweep::PairHunts::Result hunt_pair(const sweep::Bounds& bounds, sweep::Seconds time_max,
                                     std::uint64_t states_max);
  void add_joint_margin(const sweep::Bounds& bounds);

  LeaseSweep& lease_;
  LeaseSearches& searches_;
  MarginEstimator& estimator_;
  const std::shared_ptr<sweep::PairHunts> pairs_;
  // The latest `try_together` started from these bounds.
  std::optional<sweep::Bounds> tried_together_from_;
  std::vector<Margin> joint_margins_;  // The report lists these after the single conditions.
  sweep::Assignments excluded_;
  bool lacks_trace_ = false;
};

}  // namespace scrutineer::node
