// What the sweep of one lease knows so far. All parts of the strategy in `margins.h` share it.
//
// A *time axis* bounds delay, pause or drift. Every other axis is a *condition*: one kind of fault,
// or a third server.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "checks/sweep/scheduler.h"
#include "programs/sweep/estimates.h"
#include "programs/sweep/known_violations.h"
#include "programs/sweep/margin_section.h"

namespace scrutineer::node {

/// The results for one combination of the varied settings that stay true if the sweep restarts.
struct KeptResults {
  bool has_reported_finding = false;
  std::optional<KnownViolations> violations = {};
  // Only a program that supports directed runs has estimates.
  std::optional<Estimates> estimates = {};

  /// Returns whether the violations and the estimates are valid for this plan.
  [[nodiscard]] bool fits(const sweep::BoundsPlan& plan) const;
};

class LeaseSweep {
 public:
  using Axes = std::vector<const sweep::Axis*>;

  /// Adds `section` to the table. All arguments but `end` must outlive this object.
  /// REQUIRES: kept.fits(its_table.plan).
  LeaseSweep(sweep::Scheduler& its_scheduler, sweep::ResultTable& its_table, const Deadline& end,
             const Environment& its_environment, KeptResults& kept);

  [[nodiscard]] sweep::Seconds time_left() const { return scheduler.left_until(end_); }
  [[nodiscard]] const Axes& time_axes() const { return time_axes_; }
  /// A third server costs the most, so it comes last.
  [[nodiscard]] const Axes& conditions() const { return conditions_; }
  /// Returns whether the user has set any bound on time.
  [[nodiscard]] bool has_users_bounds() const;
  [[nodiscard]] sweep::Bounds base_with(const sweep::Axis& condition) const {
    return table.plan.with_one_more(base, condition);
  }

  /// Returns whether exactly these bounds have a validated proof that tests all properties.
  [[nodiscard]] bool holds(const sweep::Bounds& bounds) const;
  /// Returns whether the bounds contain a violation that has a trace.
  [[nodiscard]] bool is_violated(const sweep::Bounds& bounds) const {
    return violations.within(bounds) != nullptr;
  }

  /// Returns the best violation within the bounds, and marks it in the table. For `raised`, see
  /// `KnownViolation::finding`. REQUIRES: is_violated(bounds).
  [[nodiscard]] sweep::Finding finding_at(const sweep::Bounds& bounds,
                                          const sweep::Axis* raised = nullptr);
  /// Makes the sweep's verdict *violated*, unless the finding may be a limit of the lease. Only the
  /// first finding reaches the user.
  void report(const sweep::Finding& finding);
  /// Returns whether the finding is an overlap that may be a limit of the lease.
  [[nodiscard]] bool is_limit(const sweep::Finding& finding) const;
  /// Returns what the simulation has measured, or null.
  [[nodiscard]] const simulation::Tally* tally() const {
    return table.simulations.empty() ? nullptr : table.simulations[0].outcome.simulated.get();
  }
  [[nodiscard]] bool has_finding() const { return has_finding_; }

  sweep::Scheduler& scheduler;
  sweep::ResultTable& table;
  const Environment& environment;
  KnownViolations& violations;
  const std::shared_ptr<MarginSection> section = std::make_shared<MarginSection>();
  const sweep::Bounds lowest = table.results.front().bounds;
  /// Each margin raises one axis from these bounds. The verdict rests on their proof.
  sweep::Bounds base = lowest;

 private:
  const Deadline end_;
  KeptResults& kept_;
  Axes time_axes_, conditions_;
  bool has_finding_ = false;
};

}  // namespace scrutineer::node
