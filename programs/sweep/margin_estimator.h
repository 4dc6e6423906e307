// Decides when the sweep of a lease takes directed runs (`estimates.h`), and for which margins.
#pragma once

#include <optional>

#include "programs/sweep/lease_sweep.h"

namespace scrutineer::node {

/// If the program supports no directed runs, the estimator does nothing and knows no runs.
class MarginEstimator {
 public:
  /// Both arguments must outlive the estimator.
  MarginEstimator(LeaseSweep& lease, std::optional<Estimates>& estimates)
      : lease_(lease), estimates_(estimates) {}

  [[nodiscard]] bool is_available() const { return estimates_.has_value(); }
  [[nodiscard]] bool has_estimated() const { return estimated_from_.has_value(); }
  /// Returns whether the margins could be estimated from the current base, but have not been.
  [[nodiscard]] bool is_due() const { return is_available() && estimated_from_ != lease_.base; }

  /// Estimates all margins that the report still lacks, in this share of the time that is left.
  void estimate(double share);
  /// Takes directed runs because the search of these bounds has turned out to be slow.
  void estimate_before_retry(const sweep::Bounds& bounds);
  /// Takes a few runs within the bounds, and returns whether they now contain a violation.
  [[nodiscard]] bool finds_violation(const sweep::Bounds& bounds, sweep::Seconds time_max);

  /// See `Estimates::clean_runs`.
  [[nodiscard]] int clean_runs(const sweep::Bounds& bounds) const;
  /// Returns whether a run has violated a property within the bounds, but has got no trace.
  [[nodiscard]] bool lacks_trace(const sweep::Bounds& bounds) const;
  /// Makes a gate repeat the clean runs within these bounds, if there are any.
  void keep_for_gate(const sweep::Bounds& bounds);

 private:
  [[nodiscard]] LeaseSweep::Axes without_margin(LeaseSweep::Axes axes) const;

  LeaseSweep& lease_;
  std::optional<Estimates>& estimates_;
  std::optional<sweep::Bounds> estimated_from_;  // The latest `estimate` started from these bounds.
};

}  // namespace scrutineer::node
