// The default strategy, which tries ever larger bounds. It runs short hunts in all bounds, deeper
// hunts in the likely ones, then proofs (`proving.h`), and then long hunts. The proofs get most of
// the time, since even an unfinished cover finds deep bugs sooner than a hunt.
#pragma once

#include <memory>

#include "checks/sweep/strategy.h"

namespace scrutineer::sweep {

[[nodiscard]] std::shared_ptr<Strategy> rising_bounds();

}  // namespace scrutineer::sweep
