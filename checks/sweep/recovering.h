// The strategy that samples recovery (`checks/recovery/sampling.h`): once before the proofs, since
// most such bugs show within a second, and once after them. Its walks also test the invariants.
#pragma once

#include <cstdint>
#include <memory>

#include "checks/sweep/strategy.h"

namespace scrutineer::sweep {

[[nodiscard]] std::shared_ptr<Strategy> recovering(std::uint64_t seed);

}  // namespace scrutineer::sweep
