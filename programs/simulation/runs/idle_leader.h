// Finds a leader that does not do its work, as when an error has ended its worker, or the worker
// starts only at the first election.
//
// The adapter names the work, but not how often it is due. So runs without faults show that
// (`Habits::Work`), and recovery demands no more.
#pragma once

#include <optional>
#include <string_view>

#include "programs/simulation/runs/driver.h"

namespace scrutineer::simulation {

inline constexpr std::string_view idle_leader = "the leader stays idle";

/// Watches one leader after another in a cluster that has just started. Returns nothing unless
/// each of them does the work.
[[nodiscard]] std::optional<Habits::Work> watch_calm_work(Driver& driver);

/// Returns whether a leader may have been told to rest, as by an operation `pause` or by SIGUSR1.
[[nodiscard]] bool may_rest(const Cluster& cluster);

/// Has no symptom if the node has done what calm leaders do. The faults have ended at `calm_since`.
[[nodiscard]] Unfinished missing_work(const Driver& driver, ServerId leader, Time calm_since);

}  // namespace scrutineer::simulation
