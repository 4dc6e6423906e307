// Spot checks that a node program's `state` is complete.
//
// A row is asked after one history of its local state, and the search trusts it after all others.
// If `state` lacks something, another history gets another answer. No finite test can rule that
// out, so we try the histories that expose the usual slips:
//
//   neighbours    each row after the steps that leave its state as it is, and after a second way in
//   walks         long seeded histories through the known rows; what two histories disagree on may
//                 show only many steps after they have merged
//   repetitions   one step again and again, for counters
//   aimed         each row after each value that a member under `leave_out` was seen to have
//
// The histories depend on the rows and the seed alone, so threads change neither a count nor a
// refusal.
#pragma once

#include <cstddef>
#include <cstdint>

#include "model/kit/bounds.h"
#include "model/kit/coming_turns.h"
#include "model/node/program.h"

namespace scrutineer::node {

/// How many answers were compared with their rows.
struct SpotCheckCounts {
  std::uint64_t all = 0;
  std::uint64_t aimed = 0;
};

/// Walks and repetitions keep to the budgets of `bounds`. Throws kit::ProgramFault with two
/// histories that `state` takes for one, and what `share` throws.
[[nodiscard]] SpotCheckCounts spot_check(Program& program, const kit::Bounds& bounds,
                                         kit::Share share, std::uint64_t seed = 1);

}  // namespace scrutineer::node
