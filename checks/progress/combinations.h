// A proof that there is no trap, without a search for the states that can be reached.
//
// Idea: once everything in flight is lost and all is repaired, a state is no more than one local
// state for each node. If the goal is possible from every such combination, reachable or not, there
// is no trap. Broken rules can reach billions of states, and yet "somebody stands anew, the others
// vote" works from all of them.
//
// There are billions of combinations too, so they are not taken one by one. A handler reads only
// its node and a message. So a way that works from one combination works from all in which each
// node can take its part: its steps are possible, they send what the way delivers, and the node
// ends as the goal saw it. That is a set of local states for each node, and any choice from these
// sets is settled at once: a *case*. What is left is split into more such products. (So a SAT
// solver widens one model to a cube, and goes on with the rest.)
//
// A combination without a way proves nothing, since it may be out of reach. Then the search
// decides (`possible.cpp`). Rejected: following each combination up to symmetry; four servers that
// never clear their votes have hundreds of millions.
#pragma once

#include <optional>

#include "checks/progress/futures.h"

namespace scrutineer::served {

/// Whether the goal is always possible, with repairs and in any number of steps. Returns an answer
/// that holds, or one that the user has cut short; nothing where this kind of proof fails or does
/// not apply. REQUIRES: a machine with relative terms, up to `terms_for_span(asked.terms)`. Throws
/// SettingError for a goal that names a term. Collective.
[[nodiscard]] std::optional<Future> judge_combinations(const Asked& asked);

}  // namespace scrutineer::served
