// What the proofs on a ladder are worth: which of them count, and what they leave open.
//
// The evidence is enough with a proof of at least 3 servers and two elections, if each property was
// put to the test in some proof of at least 3 servers.
#pragma once

#include <vector>

#include "checks/sweep/results.h"

namespace scrutineer::sweep {

/// Whether the judged proofs of the climb are enough.
[[nodiscard]] bool is_earned(const Climb& climb);
/// The first few rows on which a proof may be enough.
[[nodiscard]] std::vector<const Row*> earning_rows(const Climb& climb);
/// Whether the verdict is waiting for the proof of this row.
[[nodiscard]] bool would_help_verdict(const Climb& climb, const Row& row);

/// Sets the climb's evidence, its reason and its doubts.
void weigh_proofs(Climb& climb);

}  // namespace scrutineer::sweep
