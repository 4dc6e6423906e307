// The steps of a check that asks `recovers`. `check.h` declares the ones that commands call.
#pragma once

#include "checks/check.h"

namespace scrutineer {

/// Takes a new sample for this question, whose runs test no other property.
[[nodiscard]] LivenessResult sample_alone(const Check& check, const LivenessQuestion& question,
                                          const SearchOptions& options);

}  // namespace scrutineer
