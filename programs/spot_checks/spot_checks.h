// Spot checks test that a node program's `state` is complete.
//
// We compute a transition after one history of its local state, and the search trusts it after all
// others. If `state` lacks something, another history gets another answer. No finite test can rule
// that out, so we try the histories that expose common mistakes. `spot_plan.h` chooses them.
//
// The budget grows with the transitions added since the last spot checks, and no history is tried
// twice. The budget counts answers and not seconds, so the result does not depend on the number of
// threads.
#pragma once

#include <cstdint>

#include "model/kit/bounds.h"
#include "model/kit/coming_turns.h"
#include "model/settings.h"
#include "programs/cache/program.h"

namespace scrutineer::node {

/// Counts the answers that all spot checks of the program have compared with the cache.
struct SpotCheckCounts {
  std::uint64_t all = 0;
  std::uint64_t aimed = 0;
};

/// Returns the setting `spot_checks`, which multiplies the budget.
[[nodiscard]] Setting spot_checks_setting();
/// Returns the value of `spot_checks`, or 1 if the program has its own setting with that name.
[[nodiscard]] unsigned spot_check_factor(const Settings& values);

/// Runs the spot checks within the input budgets of `bounds`. Throws kit::Refusal if two histories
/// have the same `state` but behave differently, and passes on what `share` throws. After an
/// exception nothing counts as tried.
[[nodiscard]] SpotCheckCounts spot_check(Program& program, const kit::Bounds& bounds,
                                         kit::Share share, std::uint64_t seed = 1,
                                         unsigned factor = 1);

}  // namespace scrutineer::node
