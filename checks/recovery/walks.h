// Random walks that cause faults, within the bounds of the check.
//
// No single mixture of faults finds all bugs. So each walk draws its own rates of loss, crashes,
// reordering and races. It also cuts one node off for a while, which leaves unequal terms and logs.
//
// A leader that is cut off right after its election leaves the most unequal logs, so some walks
// ambush each new leader.
//
// A walk depends only on the seed, its number, and what the nodes do. It chooses among the steps
// that are on offer, so it does not change when the rules come to know more names.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checks/recovery/nodes.h"
#include "explorer/deadline.h"

namespace scrutineer::recovery {

using Steps = std::vector<Action>;

/// A state of a walk. Its *shape* says how the nodes stand to each other, whatever their names and
/// numbers: who leads, who has the later term, and who has the longer log.
struct Waypoint {
  std::uint64_t shape;
  std::size_t steps;  // that lead there
  World state;
};

struct Walk {
  Steps steps = {};
  World end = {};
  std::optional<std::size_t> violated = {};  // the watched property that its last step violates
  std::vector<Waypoint> waypoints = {};      // the last one of each shape, the latest first
};

/// Walk 0 has no step. Throws what the rules throw, and WorkStopped.
[[nodiscard]] Walk take_walk(const Nodes& nodes, const World& begin, std::uint64_t seed,
                             std::uint64_t number, const std::vector<Property<World>>& watched,
                             const Deadline& deadline);

/// Takes the steps again, and leaves out the ones that are no longer possible. Without an earlier
/// election a message has another term, so the latest one of its type on its link takes its place.
[[nodiscard]] Walk walk_again(const Nodes& nodes, const World& begin, const Steps& steps);

}  // namespace scrutineer::recovery
