// Runs in which messages are fast, and a node that hears its leader waits. They go through the same
// rules as any search, so they are cheap once the rules have met their states.
//
// Nobody knows whose timer would really fire first. So there are several plans, and a single run
// that reaches the goal acquits the situation. A livelock that can end by luck passes.
#pragma once

#include <cstdint>

#include "checks/recovery/fault_free_cluster.h"

namespace scrutineer::recovery {

struct FaultFreePlan {
  /// Each number below the count of servers prefers another node. Higher numbers throw dice.
  int number = 0;
  int rounds = 0;       // at most; a run by ticks has its own horizon
  bool writes = false;  // a client writes to the first leader, so that there is something to commit
  bool explains = false;  // see Ending
};

/// `begin` comes from `calmed`. Throws what the rules throw, and WorkStopped.
[[nodiscard]] RunOutcome run_fault_free(const Nodes& nodes, const World& begin,
                                        const Scenario& scenario, const Demand& demand,
                                        const FaultFreePlan& plan, const Deadline& deadline);

/// The same where `Nodes::goes_by_ticks`. Its one goal is that somebody leads again and again.
[[nodiscard]] RunOutcome run_by_ticks(FaultFreeCluster cluster, const FaultFreePlan& plan,
                                      const Deadline& deadline);

}  // namespace scrutineer::recovery
