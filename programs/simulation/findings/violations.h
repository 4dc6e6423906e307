// From a run that violates an invariant to a finding.
#pragma once

#include "programs/simulation/findings/tracing.h"

namespace scrutineer::simulation {

/// Shrinks the steps. The result begins to go wrong in the same way as `first`, so that it does not
/// slip to another cause, and ends with a violation of the same property as `last`.
[[nodiscard]] Steps shrunk_violation(const Context& context, const Steps& steps,
                                     const Violation& first, const Violation& last);

struct TracedViolation {
  std::optional<Found> found;  // It is empty if the violation does not come again.
  FaultCounts faults = {};
};
/// Replays the steps until they violate the property with this index in `Setup::watched`.
[[nodiscard]] TracedViolation trace_violation(const Context& context, const Steps& steps,
                                              std::size_t property, Use use);

}  // namespace scrutineer::simulation
