// The first half of a run among peers, in which faults happen.
//
// No single mix of faults finds all bugs, and all faults at once leave no majority. So each run
// draws its own *fault profile*, which leaves out about half of the kinds (Groce et al., "Swarm
// testing", ISSTA 2012). Most bugs lie in a change of leader, so faults follow a new leader, term,
// entry or commit, and a run that has become idle gets its next election at once.
#pragma once

#include <set>
#include <string>

#include "programs/simulation/cluster/cluster.h"
#include "programs/simulation/runs/knowledge.h"

namespace scrutineer::simulation {

struct FaultsOutcome {
  std::set<std::uint64_t> shapes = {};  // See `Knowledge::shapes`.
  ServerSet pair = {};  // If set, the faults have ended early at a rare shape of these nodes.
  std::string mutual_wait = {};  // See `mutual_waits.h`.
};

/// Starts a new cluster, and causes faults for 6 to 50 times `election`.
[[nodiscard]] FaultsOutcome cause_peer_faults(Cluster& cluster, Time election, std::uint64_t seed,
                                              const Knowledge& known, const Avoided& avoided);

}  // namespace scrutineer::simulation
