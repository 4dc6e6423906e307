// The strategy that samples recovery (`checks/recovery/sampling.h`): once before the proofs, since
// most such bugs show within a second, and once after them. Its walks also test the invariants.
// Code that the sweep simulates (`simulating.h`) gets no walks.
#pragma once

#include <cstdint>
#include <memory>

#include "checks/sweep/results.h"
#include "checks/sweep/strategy.h"

namespace scrutineer::sweep {

[[nodiscard]] std::shared_ptr<Strategy> recovering(std::uint64_t seed);

/// Reports the recoveries of a simulation in the same form as a sample.
[[nodiscard]] std::shared_ptr<const Section> recovery_section(const Assignments& varied,
                                                              std::uint64_t seed,
                                                              const simulation::Tally& tally,
                                                              bool is_violated);

}  // namespace scrutineer::sweep
