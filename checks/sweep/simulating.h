// The strategy that simulates real code (`checks/subject/simulator.h`): first of all, in the
// time that the proofs leave, and after a finding.
//
// It goes on while new causes come. Its *patience* is the number of events that it waits for the
// next one, and grows with the code that has run. So a small program ends in seconds.
#pragma once

#include <cstdint>
#include <memory>

#include "checks/sweep/strategy.h"

namespace scrutineer::sweep {

[[nodiscard]] std::shared_ptr<Strategy> simulating(std::uint64_t seed, bool asks_recovery);

}  // namespace scrutineer::sweep
