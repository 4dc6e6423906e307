// Stops a node in runs of their own, to learn what a calm stop does and how long a stop takes.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "programs/simulation/runs/driver.h"

namespace scrutineer::simulation {

// The functions REQUIRE a fault-free driver whose cluster has no steps, and throw what it throws.
// They return nothing if no node leads, or the code cannot be stopped in this way.

struct CalmStop {
  Habits::Stop habit;
  std::vector<std::string> waits;  // The node's threads still wait here.
};
[[nodiscard]] std::optional<CalmStop> watch_calm_stop(Driver& driver, const std::string& input);

/// A stopped node stays down, as in a deployment that replaces it later.
[[nodiscard]] std::optional<Time> failover_after_stop(Driver& driver);

/// Kubernetes kills a process that has not stopped after this many seconds.
inline constexpr double grace_seconds = 30;
/// Stops the leader or a standby. A stop in an outage comes while a call hangs. The result is at
/// most a little more than the grace time.
[[nodiscard]] std::optional<Time> time_to_stop(Driver& driver, bool is_leader, bool is_in_outage);

}  // namespace scrutineer::simulation
