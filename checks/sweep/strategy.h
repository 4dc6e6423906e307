// A strategy is one way to spend the time of a sweep, such as `rising_bounds.h`. It chooses bounds
// and searches, while the scheduler (`scheduler.h`) keeps the clock and the results.
//
// To add one, derive from Strategy, and list it in the `strategies()` of an offer (`offer.h`).
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "checks/sweep/schedule.h"
#include "explorer/deadline.h"

namespace scrutineer::sweep {

class Scheduler;
struct ResultTable;

/// The phases of all strategies run in the order of their slots.
struct Phase {
  schedule::Slot slot;
  /// Works on one table. It must return once `Scheduler::left_until` gives no more time.
  std::function<void(Scheduler&, ResultTable&, const Deadline&)> run;
};

/// A strategy may keep state, since each sweep makes its own strategies.
class Strategy {
 public:
  virtual ~Strategy() = default;

  [[nodiscard]] virtual std::vector<Phase> phases() = 0;
  /// If the subject turns out to allow no search, only strategies that need none go on.
  [[nodiscard]] virtual bool needs_searches() const { return true; }
  /// Looks briefly for other violated properties, after a finding has ended the phases.
  virtual void look_further(Scheduler& /*scheduler*/, ResultTable& /*table*/,
                            const Deadline& /*end*/) {}
  /// Runs after the last phase, however the sweep has ended. When it returns, a strategy that
  /// proves anything must have set the table's `evidence`, `reason` and `inconclusive`.
  virtual void finish(Scheduler& /*scheduler*/, ResultTable& /*table*/) {}
};

using Strategies = std::vector<std::shared_ptr<Strategy>>;

}  // namespace scrutineer::sweep
