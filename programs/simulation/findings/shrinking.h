// Shrinks the steps of a simulated run, by replaying it without some of them.
//
// Leaving out a timer makes it late, so a short run may have a pause that the original did not.
#pragma once

#include "model/function_ref.h"
#include "programs/simulation/cluster/cluster.h"

namespace scrutineer::simulation {

struct Trial {
  std::optional<Steps> taken;  // The replay has taken these steps, if it still fails.
  std::uint64_t cost = 0;      // The cost counts requests.
};

/// Returns the steps that remain when the trials have cost `budget`, or one throws WorkStopped.
/// With `has_idle_tail`, the last steps may be needless too. The first starts always stay.
[[nodiscard]] Steps shrunk(const Setup& setup, Steps steps, bool has_idle_tail,
                           std::uint64_t budget, FunctionRef<Trial(const Steps&)> try_steps);
/// `shrunk` calls the second for a run with sockets, and else the first.
[[nodiscard]] Steps shrunk_steps(Steps steps, std::size_t starts, bool has_idle_tail,
                                 std::uint64_t budget, FunctionRef<Trial(const Steps&)> try_steps);
[[nodiscard]] Steps shrunk_faults(const Setup& setup, Steps steps, bool has_idle_tail,
                                  std::uint64_t budget, FunctionRef<Trial(const Steps&)> try_steps);

}  // namespace scrutineer::simulation
