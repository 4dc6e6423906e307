// Searches one set of bounds, and handles a violation, or rules that cannot run within the bounds.
#pragma once

#include <cstdint>
#include <optional>

#include "checks/sweep/scheduler.h"

namespace scrutineer::sweep {

/// Returns the search if it has no violation. A violation becomes a finding; if the sweep
/// continues, the search runs again without that property. Returns nothing if the bounds are
/// refused, the violation is postponed, or the sweep ends.
[[nodiscard]] std::optional<Attempt> search_bounds(Scheduler& scheduler, ResultTable& table,
                                                   BoundsResult& result, Method method,
                                                   Seconds time_max,
                                                   std::optional<std::uint64_t> states_max = {},
                                                   const Assignments& changes = {});

/// Makes a finding of the violation, or postpones it. Returns whether it is a finding.
bool take_violation(Scheduler& scheduler, ResultTable& table, const Bounds& bounds,
                    Attempt attempt);

/// Returns false if the bounds were refused, or allow a fault that is set aside (`Postponed`).
[[nodiscard]] bool is_open_to_search(const ResultTable& table, const BoundsResult& result);

/// Makes findings of the postponed violations, unless their properties have findings already.
void take_postponed(Scheduler& scheduler, ResultTable& table);

}  // namespace scrutineer::sweep
