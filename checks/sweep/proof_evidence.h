// Decides whether the proofs in a result table are enough for the verdict *holds*.
//
// That needs a proof with at least 3 servers and two elections. And each property must have been
// put to the test in some proof with at least 3 servers. Leases have their own rule in
// `programs/sweep/margins.h`.
#pragma once

#include <vector>

#include "checks/sweep/results.h"

namespace scrutineer::sweep {

/// Only validated proofs count.
[[nodiscard]] bool has_enough_proofs(const ResultTable& table);
/// Returns the first few results whose bounds are large enough to decide the verdict.
[[nodiscard]] std::vector<const BoundsResult*> deciding_results(const ResultTable& table);
/// Returns whether the verdict is still open, and this result's proof is large enough to decide it.
[[nodiscard]] bool would_help_verdict(const ResultTable& table, const BoundsResult& result);

/// Sets the table's `evidence`, `reason` and `inconclusive`.
void record_evidence(ResultTable& table);

}  // namespace scrutineer::sweep
