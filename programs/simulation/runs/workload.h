// Chooses when and where the clients write and read during the faults, and when an operator acts.
//
// A stale read needs a newer value that its node does not know. That happens at a change of leader:
// the new one may not have applied the last write yet, and the old one misses the next. So reads
// follow each election at the winner, and each acknowledgement at the other nodes that still lead.
#pragma once

#include <vector>

#include "programs/simulation/cluster/cluster.h"
#include "programs/simulation/runs/chance.h"

namespace scrutineer::simulation {

/// It has its own random numbers, so a program without clients gets the same runs as without it.
class Workload {
 public:
  Workload(const Cluster& cluster, std::uint64_t seed)
      : cluster_(cluster), chance_(~seed), operators_chance_(seed + 1) {}

  /// Both return the steps that should come soon. The first is for any moment.
  [[nodiscard]] Steps routine();
  /// `i` has taken the last step, and has had this status before it.
  [[nodiscard]] Steps after_step(ServerId i, const recovery::NodeStatus& before);

 private:
  void maybe_add(int odds, Step::Kind kind, ServerId i, Steps& steps);
  void maybe_operate(int odds, ServerId i, Steps& steps);
  [[nodiscard]] std::string change_of_members();
  [[nodiscard]] ServerId any_node() { return 1 + chance_.below(cluster_.setup.servers); }

  const Cluster& cluster_;
  Chance chance_, operators_chance_;
  const int operation_odds_ = operators_chance_.one_of({0, 0, 10, 30});
  int operations_ = 0;
  ServerSet removed_;  // The operator has asked to remove these nodes, and may add them again.
  std::size_t known_results_ = 0;
};

}  // namespace scrutineer::simulation
