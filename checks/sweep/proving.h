// The phase of proofs on a ladder: which rung comes next, and for how long.
#pragma once

#include "checks/sweep/scheduler.h"

namespace scrutineer::sweep {

/// Whether any search that has come to its end includes the rung.
[[nodiscard]] bool has_proof(const ResultTable& table, const Bounds& bounds);

/// `judging`: how long the last proof took to judge, in any climb. The phase keeps as much back for
/// each proof that waits, and renews the value.
void prove_bounds(Scheduler& scheduler, ResultTable& table, const Deadline& end,
                  Seconds& validation_time);

}  // namespace scrutineer::sweep
