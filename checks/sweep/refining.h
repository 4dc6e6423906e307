// Simplifies a violation that a sweep has found: lower bounds, fewer faults, and a shorter run.
#pragma once

#include "checks/sweep/searches.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::sweep {

/// Adds the faults of the finding's run to its needs. It runs no search, so none of them is sure.
void list_faults(Finding& finding);

/// Returns the fault that takes down a node without a disk in this violation's run, so that the
/// node loses its state. Returns null if there is none.
[[nodiscard]] std::optional<Fault> state_erasing_fault(const Attempt& violation);

/// Returns the lowest bounds on faults that allow this run. They are often far below the search's.
[[nodiscard]] LeastBounds least_bounds_of(const Check& check, const served::Settings& settings,
                                          const Path<served::Model>& path);
[[nodiscard]] LeastBounds least_bounds_of(const Attempt& violation);

/// Lowers the violation's bounds, looks for a run with fewer faults, and then for a shortest one.
/// Each search takes at most `time_per_search`, except that the last one gets a few times as much.
[[nodiscard]] Finding refined(Attempt violation, const BoundsPlan& plan, Bounds bounds,
                              Searches& searches, Seconds time_per_search);

}  // namespace scrutineer::sweep
