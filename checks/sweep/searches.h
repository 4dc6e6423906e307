// The scheduler's interface to the clock and to single searches. `real_searches.h` implements it,
// and tests supply a fake.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "checks/sweep/results.h"
#include "explorer/deadline.h"

namespace scrutineer::sweep {

using Clock = Deadline::Clock;
using Seconds = Deadline::Seconds;

/// Turns a hunt into a sample of recovery.
struct Sampling {
  std::uint64_t seed;
  std::uint64_t situations;
  recovery::Tally* tally;  // The sample continues from this tally, and updates it.
  bool tests_invariants;
};

struct SearchRequest {
  Assignments settings;
  Method method;  // An exact search replaces a cover that cannot decide or would gain nothing.
  Seconds time_max;
  std::optional<std::uint64_t> states_max = {};
  /// If set, only this property and `Catalogue::ending_property` are checked. Otherwise all
  /// properties without a finding are.
  std::string only = {};
  bool may_ask = false;  // The search may fill in `Attempt::asked`.
  std::optional<Sampling> sampling = {};
};

/// No search outlasts the deadline. The functions throw kit::RuleFault, kit::Refusal and
/// WorkStopped.
class Searches {
 public:
  /// The target must outlive this object.
  Searches(const Target& its_target, Deadline its_deadline)
      : target(its_target), deadline(its_deadline) {}
  Searches(const Searches&) = delete;
  Searches& operator=(const Searches&) = delete;
  virtual ~Searches() = default;

  [[nodiscard]] virtual Clock::time_point now() const = 0;
  /// Returns zero after a signal.
  [[nodiscard]] Seconds time_left() const { return deadline.left(now()); }

  [[nodiscard]] virtual BoundsPlan plan(const Assignments& varied, const Assignments& raised) = 0;
  [[nodiscard]] virtual Attempt run(const SearchRequest& request) = 0;
  /// Runs spot checks and vacuity checks, and adds their remarks and the verdict (`judge_outcome`).
  virtual void validate(Attempt& attempt) = 0;

  /// Returns a simulator for these settings, which the attempt's check describes.
  struct Simulating {
    Attempt attempt;
    std::unique_ptr<simulation::Simulator> simulator;
  };
  [[nodiscard]] virtual Simulating simulating(const BoundsPlan::Simulation& plan,
                                              std::uint64_t seed, bool asks_recovery) = 0;
  /// Calls `Simulator::go_on` with the sweep's threads, and shows the progress.
  [[nodiscard]] virtual std::optional<simulation::Found> simulate(simulation::Simulator& simulator,
                                                                  simulation::Effort effort) = 0;
  [[nodiscard]] virtual std::optional<Cause> cause_of(const Attempt& violation) const = 0;

  /// `refining.h` describes the next four functions.
  virtual void list_faults(Finding& finding) const = 0;
  [[nodiscard]] virtual std::optional<Fault> state_erasing_fault(
      const Attempt& violation) const = 0;
  [[nodiscard]] virtual LeastBounds least_bounds_of(const Attempt& violation) const = 0;
  [[nodiscard]] virtual Finding refined(Attempt violation, const BoundsPlan& plan,
                                        const Bounds& bounds, Seconds time_per_search) = 0;
  /// Replays the attempt's traces, if later searches may have renumbered the states.
  virtual void renew_traces(Attempt& attempt) const = 0;

  const Target& target;
  const Deadline deadline;
  std::set<std::string> closed;  // These properties have a finding, so later searches skip them.
};

}  // namespace scrutineer::sweep
