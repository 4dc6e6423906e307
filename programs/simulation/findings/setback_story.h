// Explains why a cluster does not recover. The line to blame often runs only after the trace has
// ended, as when a node refuses the same vote again and again. So this watches the stuck cluster
// for a while, and quotes what repeats there.
#pragma once

#include "programs/simulation/findings/tracing.h"
#include "programs/simulation/runs/recovery.h"

namespace scrutineer::simulation {

/// REQUIRES: `failure` comes from a thorough run. Returns nothing if the judge rejects the trace.
[[nodiscard]] std::optional<Found> explained_setback(const Context& context, const Script& script,
                                                     const Recovery& failure, bool is_last_fatal);

/// Returns a finding if leaders keep being deposed without any fault, in spite of their heartbeats.
[[nodiscard]] std::optional<Found> short_tenure_finding(const Context& context);

}  // namespace scrutineer::simulation
