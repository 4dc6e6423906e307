// Finds the node that should not lead in an overlap, and the line of its code that has to change.
//
// The last step of an overlap is mostly the rightful grant to the new leader, which is no bug.
#pragma once

#include <optional>
#include <vector>

#include "programs/traces/grants.h"

namespace scrutineer::node {

/// To a reader, events that lie fewer seconds apart happen at once.
inline constexpr double at_once = 0.1;

struct OldLeader {
  ServerId node = no_server, rival = no_server;
  std::size_t began = 0;          // It has led since this step.
  std::size_t from = 0, end = 0;  // Both lead in these steps. `end` may lie beyond the last one.
  std::size_t lease_end = 0;      // Its lease ends at this step, or no later.
  const StoryCall* ending_call = nullptr;  // A call has ended the lease, and not the time.
  /// Its threads stand at these lines when the overlap begins, and have done so for long. Each has
  /// the step since which it waits.
  std::vector<Site> waits = {};
  std::optional<Site> blamed = {};
};

/// Describes the run's last overlap. Returns nothing if no two nodes ever lead.
[[nodiscard]] std::optional<OldLeader> old_leader_of(const LeaseRun& run, const Grants& grants);

}  // namespace scrutineer::node
