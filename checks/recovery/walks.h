// Random walks that cause faults, within the bounds of the check.
//
// No single mixture of faults finds all bugs. So each walk draws its own rates of loss, crashes,
// reordering and preemption. It also isolates one node for a while, so that terms and logs diverge.
// They diverge most if that node has just been elected, so some walks isolate new leaders.
//
// A walk depends only on the seed, its number, and what the nodes do. It chooses among the steps
// that the nodes offer, so it stays the same when the rules learn of more inputs.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checks/recovery/nodes.h"
#include "explorer/deadline.h"

namespace scrutineer::recovery {

using Steps = std::vector<Action>;

/// A state at which a walk may be cut. Its *shape* is a hash of how the nodes compare: who leads,
/// who has the later term, and who has the longer log. Names and absolute numbers do not affect it.
struct Waypoint {
  std::uint64_t shape;
  std::size_t steps;  // The walk reaches the state after this many steps.
  World state;
};

struct Walk {
  Steps steps = {};
  World end = {};
  /// The index of the watched property that the last step violates.
  std::optional<std::size_t> violated = {};
  // The last state of each shape is a waypoint. The latest comes first.
  std::vector<Waypoint> waypoints = {};
};

/// Walk number 0 has no steps. Throws WorkStopped, and passes on exceptions from the rules.
[[nodiscard]] Walk take_walk(const Nodes& nodes, const World& begin, std::uint64_t seed,
                             std::uint64_t number, const std::vector<Property<World>>& watched,
                             const Deadline& deadline);

/// Replays the steps, and skips any that are no longer possible. Removing an election changes the
/// terms of later messages, so the latest message of the same type and link replaces a missing one.
[[nodiscard]] Walk walk_again(const Nodes& nodes, const World& begin, const Steps& steps);

/// Returns the state from which the cluster must recover. The walk begins where the prefix ends.
[[nodiscard]] World situation_after(const Nodes& nodes, const Path<served::Model>& prefix,
                                    const Walk& walk);

}  // namespace scrutineer::recovery
