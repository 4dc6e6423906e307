// One way to spend the time of a sweep, such as the climb of the ladder. A strategy chooses rungs
// and searches; the scheduler (`scheduler.h`) keeps the clock and the table.
//
// To add one, derive from Strategy, and list it in the `strategies()` of an offer (`offer.h`).
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "explorer/deadline.h"

namespace scrutineer::sweep {

class Scheduler;
struct ResultTable;

/// The phases of all strategies run in the order of their ends.
struct Phase {
  /// It ends at this share of the whole time, and leaves what it does not need to the next phase.
  double end;
  /// Works on one climb until the deadline, which `Scheduler::left_until` reads.
  std::function<void(Scheduler&, ResultTable&, const Deadline&)> run;
};

/// Each sweep makes its own strategies.
class Strategy {
 public:
  virtual ~Strategy() = default;

  [[nodiscard]] virtual std::vector<Phase> phases() = 0;
  /// A finding has ended the phases. This has a moment to see which other properties fall.
  virtual void look_further(Scheduler& /*scheduler*/, ResultTable& /*table*/,
                            const Deadline& /*end*/) {}
  /// Follows the last phase, however the sweep has ended. By then a strategy that proves anything
  /// has to have set the climb's `evidence`, `reason` and `doubts`.
  virtual void finish(Scheduler& /*scheduler*/, ResultTable& /*table*/) {}
};

using Strategies = std::vector<std::shared_ptr<Strategy>>;

}  // namespace scrutineer::sweep
