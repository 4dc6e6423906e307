// Spot checks that a node program's `state` is complete.
//
// A row is asked after one history of its local state, and the search trusts it after all others.
// If `state` lacks something, another history gets another answer. No finite test can rule that
// out, so we try the histories that expose the usual slips: `spot_plan.h` chooses them.
//
// The budget follows the rows that are new since the program's last spot checks, and what those
// have tried is not tried again. It counts answers and not seconds, so threads change neither a
// count nor a refusal.
#pragma once

#include <cstdint>

#include "model/kit/bounds.h"
#include "model/kit/coming_turns.h"
#include "model/settings.h"
#include "programs/cache/program.h"

namespace scrutineer::node {

/// How many answers were compared with their rows, in all spot checks of the program so far.
struct SpotCheckCounts {
  std::uint64_t all = 0;
  std::uint64_t aimed = 0;
};

/// The setting `spot_checks`, which multiplies the budget.
[[nodiscard]] Setting spot_checks_setting();
/// Its value; 1 for a program that has a setting of its own by this name.
[[nodiscard]] unsigned spot_check_factor(const Settings& values);

/// The histories keep to the budgets of inputs in `bounds`. Throws kit::Refusal with two
/// histories that `state` takes for one, and what `share` throws; then nothing counts as tried.
[[nodiscard]] SpotCheckCounts spot_check(Program& program, const kit::Bounds& bounds,
                                         kit::Share share, std::uint64_t seed = 1,
                                         unsigned factor = 1);

}  // namespace scrutineer::node
