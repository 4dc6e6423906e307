// When a sweep has earned *holds*: the proofs that count, and what they leave open.
#pragma once

#include <string>
#include <vector>

#include "checks/sweep/sweep.h"

namespace scrutineer::sweep {

/// Whether a run of this proof has two elections. Where the rules do not show elections, the bound
/// on terms has to allow two. REQUIRES: it is not judged yet.
[[nodiscard]] bool has_two_elections(const Attempt& proof);

/// Whether the judged proofs of the climb are enough.
[[nodiscard]] bool is_earned(const Climb& climb);
/// The first few rungs on which a proof may be enough.
[[nodiscard]] std::vector<const RungResult*> earning_rungs(const Climb& climb);
/// Whether the verdict is waiting for this proof, which is not judged yet.
[[nodiscard]] bool would_help_verdict(const Climb& climb, const RungResult& result);

/// The remarks that no larger search could take away; empty if there are none.
[[nodiscard]] std::string final_remarks_text(const CheckOutcome& outcome);

/// Sets the verdicts of the climbs and of the whole. `planned`: how many climbs there should be.
void conclude(SweepResult& result, std::size_t planned);

}  // namespace scrutineer::sweep
