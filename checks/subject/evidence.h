// The one place that grants *holds*, for every command and protocol.
//
// A search reports what it has found and why it has ended; remarks report what the bounds could not
// ask. The verdict of a check follows from these alone, whatever any search has called its result.
#pragma once

#include "checks/subject/liveness.h"
#include "checks/subject/outcome.h"

namespace scrutineer {

/// Returns *holds* only with evidence: every search has ended by itself, every property is decided,
/// and no decisive remark stands. The premises of properties reach it as witnesses before the
/// vacuity check, and as remarks after it.
[[nodiscard]] Verdict earned_verdict(const CheckOutcome& outcome);

/// Returns *holds* for a question about progress only if its search has decided every situation.
[[nodiscard]] PropertyVerdict earned_verdict(const LivenessResult& answer);

}  // namespace scrutineer
