// What the proofs on a ladder are worth: which of them count, and what they leave open.
//
// The evidence is enough with a proof of at least 3 servers and two elections, if each property was
// put to the test in some proof of at least 3 servers.
#pragma once

#include <vector>

#include "checks/sweep/results.h"

namespace scrutineer::sweep {

/// Whether the judged proofs of the climb are enough.
[[nodiscard]] bool has_enough_proofs(const ResultTable& table);
/// The first few rows on which a proof may be enough.
[[nodiscard]] std::vector<const BoundsResult*> deciding_results(const ResultTable& table);
/// Whether the verdict is waiting for the proof of this row.
[[nodiscard]] bool would_help_verdict(const ResultTable& table, const BoundsResult& result);

/// Sets the climb's evidence, its reason and its doubts.
void record_evidence(ResultTable& table);

}  // namespace scrutineer::sweep
