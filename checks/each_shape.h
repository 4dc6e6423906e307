// Splits a check with `failing_links=each` into one check for each shape (`model/kit/shapes.h`).
//
// A run with one cut has one set of failed links, so the runs of these checks together are those of
// the whole. They are far smaller, they can run side by side, and they tell which shapes fail. If
// the servers may differ, a shape needs a check for each of its sets.
#pragma once

#include <optional>

#include "checks/subject/subject.h"
#include "model/function_ref.h"

namespace scrutineer {

/// Returns nothing if the check names no such links, or needs one search over all sets. The counts
/// are sums. A trace is the shortest of all shapes, but a trap or a loop is that of the simplest
/// shape.
[[nodiscard]] std::optional<CheckOutcome> search_each_shape(
    Check& check, const CheckOptions& options,
    FunctionRef<CheckOutcome(Check&, const CheckOptions&)> search);

}  // namespace scrutineer
