// Makes a violation that a sweep has found as plain as the time allows.
#pragma once

#include "checks/sweep/searches.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::sweep {

/// Returns the fault that takes down a node without a disk in the run of this violation; usually
/// null.
[[nodiscard]] const Fault* state_erasing_fault(const Attempt& violation);

/// A search within wide bounds often finds a run that needs far less. These say how much.
[[nodiscard]] LeastBounds least_bounds_of(const Check& check, const served::Settings& settings,
                                          const Path<served::Model>& path);
[[nodiscard]] LeastBounds least_bounds_of(const Attempt& violation);

/// Lowers the bounds from the rung of the violation, looks for a run that needs less, and then for
/// a shortest one. Each search takes at most `patience`, and the last a few times as much.
[[nodiscard]] Finding refined(Attempt violation, const BoundsPlan& plan, Bounds bounds,
                              Searches& searches, Seconds time_per_search);

}  // namespace scrutineer::sweep
