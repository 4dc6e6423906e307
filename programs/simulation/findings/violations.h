// From a run that violates an invariant to a finding.
#pragma once

#include "programs/simulation/findings/tracing.h"

namespace scrutineer::simulation {

/// Returns whether the steps violate the property with this index in `Setup::watched`.
bool replay_until_violated(Cluster& cluster, const Steps& steps, std::size_t property);

/// Shrinks the steps. The result begins to go wrong in the same way as `first`, so that it does not
/// slip to another cause, and ends with a violation of the same property as `last`.
[[nodiscard]] Steps shrunk_violation(const Context& context, const Steps& steps,
                                     const Violation& first, const Violation& last);

struct TracedViolation {
  std::optional<Found> found = {};  // It is empty if the violation does not come again.
  FaultCounts faults = {};
  bool is_harmless = false;  // It has come again, but a write that seemed lost has come back.
};
/// Replays the steps until they violate the property with this index in `Setup::watched`.
[[nodiscard]] TracedViolation trace_violation(const Context& context, const Steps& steps,
                                              std::size_t property, Use use);

/// Returns the name of the cause "a leader outlasts its lease, after a failed call".
[[nodiscard]] std::string name_of_outage_overlap();

}  // namespace scrutineer::simulation
