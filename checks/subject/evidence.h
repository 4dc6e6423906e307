// The one place that grants *holds*, for every command and protocol.
//
// A search reports what it has found and why it has ended; remarks report what the bounds could not
// ask. The verdict of a check follows from these alone, whatever any search has called its result.
#pragma once

#include <span>

#include "checks/subject/liveness.h"
#include "checks/subject/outcome.h"

namespace scrutineer {

/// Returns *holds* only with evidence: every search has ended by itself, every property is decided,
/// and no decisive remark stands. The premises of properties reach it as witnesses before the
/// vacuity check, and as remarks after it.
[[nodiscard]] Verdict earned_verdict(const CheckOutcome& outcome);

/// Returns *holds* for a question about progress only if its search has decided every situation.
/// A sample earns *sampled* at best.
[[nodiscard]] PropertyVerdict earned_verdict(const LivenessResult& answer);

/// What a sweep has in hand for one choice of its varied settings. At first it has nothing.
struct SweepEvidence {
  bool can_ask = true;           // else no search of these rules could answer the question
  bool has_proof = false;        // a judged search that has come to its end, and is large enough
  bool is_inconclusive = false;  // a remark or a property that no proof has put to the test
  bool has_work_left = true;     // a search that might settle both has not come to its end
  bool has_sample = false;       // enough simulated runs have met no bug
};
[[nodiscard]] Verdict earned_verdict(const SweepEvidence& evidence);
/// Returns *holds* for a whole sweep only if it has no finding, and every choice holds. If some
/// have only a sample, the verdict is *sampled*.
[[nodiscard]] Verdict earned_verdict(std::span<const SweepEvidence> choices, bool has_finding);

}  // namespace scrutineer
