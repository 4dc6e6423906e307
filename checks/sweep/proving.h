// The proof phase of a sweep: chooses which bounds to prove next, and how much time they get.
#pragma once

#include "checks/sweep/scheduler.h"

namespace scrutineer::sweep {

/// Returns whether any finished search includes these bounds, validated or not.
[[nodiscard]] bool has_proof(const ResultTable& table, const Bounds& bounds);

/// Proves as many bounds as the deadline allows. `validation_time` is how long the latest
/// validation took, in any table. The phase reserves that time for each unvalidated proof, and
/// updates it.
void prove_bounds(Scheduler& scheduler, ResultTable& table, const Deadline& end,
                  Seconds& validation_time);

}  // namespace scrutineer::sweep
