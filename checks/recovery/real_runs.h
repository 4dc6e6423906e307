// Runs real code with its real timers and random numbers, on a simulated clock and a fast network.
//
// The runs in `fault_free_runs.h` may fire timers in an order that never occurs, and they miss bugs
// in the lengths of timers. So the runs here decide whenever the code supports them. They cost
// about ten times as much, because their states never repeat and cannot be cached.
#pragma once

#include <cstdint>

#include "checks/recovery/nodes.h"
#include "checks/recovery/run_outcome.h"
#include "explorer/deadline.h"

namespace scrutineer::recovery {

struct RealPlan {
  std::uint64_t seed = 1;
  bool explains = false;  // The run fills in the explanation of its RunOutcome.
};

// In both functions, `begin` must come from `after_faults`. They throw WorkStopped, and pass on
// exceptions from the nodes.

/// Runs without faults, and then takes the leader down. Sets `demands.real` and `demands.election`.
void measure_real_time(const Nodes& nodes, const World& begin, Demands& demands,
                       const Deadline& deadline);

[[nodiscard]] RunOutcome run_in_real_time(const Nodes& nodes, const World& begin,
                                          const Scenario& scenario, const Demands& demands,
                                          const RealPlan& plan, const Deadline& deadline);

}  // namespace scrutineer::recovery
