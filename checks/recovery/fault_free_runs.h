// Runs without faults: messages arrive at once, and a node that hears its leader does not time out.
// They use the same rules as any search, so steps that the rules have cached are cheap.
//
// We do not know whose timer would really fire first. So the examiner tries several plans, and one
// run that reaches the goal is enough. Hence a livelock that can end by luck is not reported.
#pragma once

#include <cstdint>

#include "checks/recovery/fault_free_cluster.h"

namespace scrutineer::recovery {

struct FaultFreePlan {
  /// Numbers below the count of servers give deterministic runs, each with another node going
  /// first. Higher numbers are seeds of random runs.
  int number = 0;
  int rounds = 0;  // A run takes at most this many rounds. A run by ticks ignores the limit.
  // A client writes to the first leader, so that there is something to commit.
  bool writes = false;
  bool explains = false;  // The run fills in the explanation of its RunOutcome.
};

/// Runs until the cluster meets the demand or the plan ends. `begin` must come from `after_faults`.
/// Throws WorkStopped, and passes on exceptions from the rules.
[[nodiscard]] RunOutcome run_fault_free(const Nodes& nodes, const World& begin,
                                        const Scenario& scenario, const Demand& demand,
                                        const FaultFreePlan& plan, const Deadline& deadline);

/// Implements `run_fault_free` for nodes with `goes_by_ticks`. The only goal is that some node
/// leads alone again and again.
[[nodiscard]] RunOutcome run_by_ticks(FaultFreeCluster cluster, const FaultFreePlan& plan,
                                      const Deadline& deadline);

}  // namespace scrutineer::recovery
