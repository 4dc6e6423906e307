// Notices nodes that wait for each other until a deadline passes. For example, two candidates each
// hold a lock during their calls, and each one's handler needs that lock.
#pragma once

#include <set>
#include <string>

#include "programs/simulation/cluster/cluster.h"

namespace scrutineer::simulation {

/// Watches one run. Call `before` and `after` around each step.
class MutualWaits {
 public:
  explicit MutualWaits(Cluster& cluster) : cluster_(cluster) {}

  void before(const Step& step);
  void after(const Step& step);

  std::string warning;  // It stays empty until a timer has ended such a wait.

 private:
  /// Extends `ring` by nodes that each wait for the next, until the last one waits for the first.
  [[nodiscard]] bool closes_ring(std::vector<ServerId>& ring) const;

  Cluster& cluster_;
  /// A handler has answered these kinds of call at once, so it does not wait on purpose.
  std::set<std::uint64_t> prompt_kinds_;
  std::string suspicion_;
};

}  // namespace scrutineer::simulation
