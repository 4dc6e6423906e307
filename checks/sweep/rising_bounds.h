// The strategy that climbs the ladder: short hunts on all rungs, deeper hunts on the likely ones,
// then proofs (`proving.h`), then long hunts. The proofs get most of the time, since a cover that
// does not finish still finds deep bugs sooner than a hunt.
#pragma once

#include <memory>

#include "checks/sweep/strategy.h"

namespace scrutineer::sweep {

[[nodiscard]] std::shared_ptr<Strategy> rising_bounds();

}  // namespace scrutineer::sweep
