// A violation just beyond a lease's margin needs several extremes at once. The reply to the last
// renewal is as slow as it may be, the clock stands still, and then the leader hears nothing. And a
// rival asks for the lease just as it ends. Random faults seldom do all that.
#pragma once

#include "programs/simulation/cluster/cluster.h"

namespace scrutineer::simulation {

/// Starts a new cluster, and strikes its first leader with faults of time of these lengths. Returns
/// false if the run has used up its steps before its end.
bool cause_worst_case(Cluster& cluster, Time election, std::uint64_t seed, const Lengths& lengths);

}  // namespace scrutineer::simulation
