// A server that frees the locks of a broken connection at once gives nearly all correct code two
// leaders, since the old one notices only at its next call. So the question is for how long. We
// find the least `linger` under which the properties hold again.
#pragma once

#include <optional>

#include "programs/sweep/lease_sweep.h"

namespace scrutineer::node {

/// Searches with one broken connection beyond these bounds. Returns nothing if the program has no
/// connections, the user has set `linger`, or it does not matter when the server notices.
[[nodiscard]] std::optional<Margin> linger_margin(LeaseSweep& lease, const sweep::Bounds& bounds);

}  // namespace scrutineer::node
