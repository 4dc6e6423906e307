// What directed runs (`programs/directed/`) say of the margins of a lease that is too long for
// exhaustive searches.
//
// Idea: bisect each bound with a few runs. Then try four times as many just below the least value
// that has fallen, and so on. So there is a rough answer for every bound early. A violation is a
// true run; a value without one is only an estimate.
//
// Rejected: exhaustive searches with scaled times. Only the adapter could scale them, rounding
// moves the margins, and each violation would need a run at the true times anyway.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>

#include "checks/sweep/offer.h"
#include "checks/sweep/scheduler.h"
#include "programs/sweep/known_violations.h"

namespace scrutineer::node {

/// For one ladder, and for the same axes after the sweep has begun again.
class Estimates {
 public:
  /// The arguments must outlive it. It adds to the violations.
  Estimates(const sweep::Offer& offer, sweep::Scheduler& scheduler, KnownViolations& violations)
      : offer_(offer), scheduler_(scheduler), violations_(violations) {}

  /// Tries the base, the other rungs, and the base with each of these axes raised. It goes on from
  /// earlier calls. The traces of its violations come after `time_max`.
  void seek(const sweep::Bounds& base, std::span<const sweep::Bounds> others,
            std::span<const sweep::Axis* const> axes, sweep::Seconds time_max);

  /// Takes a few runs on one rung, and then the trace of a violation.
  void sample(const sweep::Bounds& bounds, sweep::Seconds time_max);

  /// How many runs on this rung have met no violation; 0 if a violation within it is known.
  [[nodiscard]] int clean_runs(const sweep::Bounds& bounds) const;
  /// The hunt that repeats the first of these runs. REQUIRES: there are some.
  [[nodiscard]] sweep::Attempt clean_hunt(const sweep::Bounds& bounds) const;
  /// Whether a violation within this rung is known, also if no time was left for its trace.
  [[nodiscard]] bool is_violated_within(const sweep::Bounds& bounds) const;

 private:
  struct Tried {
    int clean_runs = 0;
    bool is_meaningful = false;  // see DirectedHunt
    bool is_refused = false;
    std::string violated = {};                // the name of a property
    std::optional<sweep::Bounds> least = {};  // that the fallen run needs
    sweep::Assignments settings = {};         // under which it has fallen
    std::optional<Check> clean_check = {};    // that has taken the clean runs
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
  sweep::Assignments raised_;  // the program's own settings, as these runs have needed them
  std::map<sweep::Bounds, Tried> tried_;
};

}  // namespace scrutineer::node
