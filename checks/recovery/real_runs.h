// Runs of real code with its real timers and real chance, on a simulated clock and a fast network.
//
// Calm runs let a node's timers fire in an order that may never occur, and they cannot see a bug
// that lies in the lengths of the timers. So for such code these runs have the last word. They are
// some ten times as costly, since no state of theirs comes again.
#pragma once

#include <cstdint>

#include "checks/recovery/nodes.h"
#include "checks/recovery/run_outcome.h"
#include "explorer/deadline.h"

namespace scrutineer::recovery {

struct RealPlan {
  std::uint64_t seed = 1;
  bool explains = false;  // see Ending
};

// `begin` comes from `calmed`. Both throw what the nodes throw, and WorkStopped.

/// Runs without any fault, and then takes the leader away. Sets `real` and `election`.
void measure_real_time(const Nodes& nodes, const World& begin, Demands& demands,
                       const Deadline& deadline);

[[nodiscard]] RunOutcome run_in_real_time(const Nodes& nodes, const World& begin,
                                          const Scenario& scenario, const Demands& demands,
                                          const RealPlan& plan, const Deadline& deadline);

}  // namespace scrutineer::recovery
