// All that a scheduler asks of the world: the time, and single searches. `real_searches.h` runs
// them; a test supplies a clock and results of its own.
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

/// Makes a hunt take the walks of recovery.
struct Sampling {
  std::uint64_t seed;
  std::uint64_t situations;
  recovery::Tally* tally;  // from which it goes on
  bool tests_invariants;
};

struct SearchRequest {
  Assignments settings;
  Method method;  // a cover becomes a check where it cannot decide, or would gain nothing
  Seconds time_max;
  std::optional<std::uint64_t> states_max = {};
  /// The one property to ask, beside the ending one (`Catalogue`); empty for all that are open.
  std::string only = {};
  bool may_ask = false;  // see Attempt::asked
  std::optional<Sampling> sampling = {};
};

/// No search outlasts the deadline. The functions throw kit::RuleFault, kit::Refusal and
/// WorkStopped.
class Searches {
 public:
  /// The target must outlive it.
  Searches(const Target& its_target, Deadline its_deadline)
      : target(its_target), deadline(its_deadline) {}
  Searches(const Searches&) = delete;
  Searches& operator=(const Searches&) = delete;
  virtual ~Searches() = default;

  [[nodiscard]] virtual Clock::time_point now() const = 0;
  /// Nothing is left after a signal.
  [[nodiscard]] Seconds time_left() const { return deadline.left(now()); }

  [[nodiscard]] virtual BoundsPlan plan(const Assignments& varied, const Assignments& raised) = 0;
  [[nodiscard]] virtual Attempt run(const SearchRequest& request) = 0;
  /// Adds the remarks and the verdict, as `judge_outcome` does.
  virtual void validate(Attempt& attempt) = 0;

  /// The fault that takes down a node without a disk in the run of this violation; usually null.
  [[nodiscard]] virtual const Fault* state_erasing_fault(const Attempt& violation) const = 0;
  /// For both, see `refining.h`.
  [[nodiscard]] virtual LeastBounds least_bounds_of(const Attempt& violation) const = 0;
  [[nodiscard]] virtual Finding refined(Attempt violation, const BoundsPlan& plan,
                                        const Bounds& bounds, Seconds time_per_search) = 0;
  /// Takes its traces again, if later searches may have numbered the states otherwise.
  virtual void renew_traces(Attempt& attempt) const = 0;

  const Target& target;
  const Deadline deadline;
  std::set<std::string> closed;  // the properties that have a finding; no search asks them
};

}  // namespace scrutineer::sweep
