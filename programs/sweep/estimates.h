// Estimates the margins of a lease with directed runs (`programs/directed/`), when the lease is too
// long for exhaustive searches.
//
// The first pass bisects each bound with a few runs, so every bound has a rough answer early. Each
// later pass takes about five times as many runs, just below the lowest violated value. A violation
// is a real run, but a value without one is only an estimate.
//
// Exhaustive searches with scaled-down times would not do. Only the adapter could scale the times,
// rounding moves the margins, and each violation would need a run at the true times anyway.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>

#include "checks/sweep/offer.h"
#include "checks/sweep/scheduler.h"
#include "programs/sweep/known_violations.h"

namespace scrutineer::node {

/// Serves one plan. It survives a restart of the sweep if the axes stay the same.
class Estimates {
 public:
  /// The arguments must outlive this object. Each violation that gets a trace is added to
  /// `violations`.
  Estimates(const sweep::Offer& offer, sweep::Scheduler& scheduler, KnownViolations& violations)
      : offer_(offer), scheduler_(scheduler), violations_(violations) {}

  /// Tries `base`, the `others`, and `base` with each of the axes raised. Continues from earlier
  /// calls. Making the traces of violations may take longer than `time_max`.
  void seek(const sweep::Bounds& base, std::span<const sweep::Bounds> others,
            std::span<const sweep::Axis* const> axes, sweep::Seconds time_max);

  /// Takes a few runs within these bounds, and makes the trace of a violation.
  void sample(const sweep::Bounds& bounds, sweep::Seconds time_max);

  /// Returns how many runs within these bounds had no violation; 0 if they contain a known
  /// violation.
  [[nodiscard]] int clean_runs(const sweep::Bounds& bounds) const;
  /// Returns a hunt that repeats the first of the clean runs. REQUIRES: clean_runs(bounds) > 0.
  [[nodiscard]] sweep::Attempt clean_hunt(const sweep::Bounds& bounds) const;
  /// Returns whether the bounds contain a known violation, even one that has no trace yet.
  [[nodiscard]] bool is_violated_within(const sweep::Bounds& bounds) const;

 private:
  struct Tried {
    int clean_runs = 0;
    bool is_conclusive = false;  // The runs have put the properties to the test.
    bool is_refused = false;
    std::string violated = {};  // The runs have violated this property, unless the name is empty.
    std::optional<sweep::Bounds> least = {};  // No lower bounds allow the violating run.
    sweep::Assignments settings = {};         // The latest runs had these settings.
    std::optional<Check> clean_check = {};    // This check took the most clean runs.
  };
  enum class Result : std::uint8_t { clean, violated, refused, out_of_time };

  [[nodiscard]] Deadline within(sweep::Seconds time) const;
  Result probe(const sweep::Bounds& bounds, int runs, const Deadline& end);
  void simulate(const Check& check, const sweep::Bounds& bounds, const Deadline& end);
  bool raises_settings(const Check& check);
  [[nodiscard]] std::size_t first_obstacle(const sweep::Bounds& base,
                                           const sweep::Axis& axis) const;
  void narrow(const sweep::Bounds& base, const sweep::Axis& axis, int runs, const Deadline& end);
  void take_traces();

  const sweep::Offer& offer_;
  sweep::Scheduler& scheduler_;
  KnownViolations& violations_;
  const sweep::BoundsPlan& plan_ = violations_.plan;
  sweep::Assignments raised_;  // The runs need these higher values for the program's own settings.
  std::map<sweep::Bounds, Tried> tried_;
};

}  // namespace scrutineer::node
