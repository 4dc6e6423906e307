// Whose clock is wrong, and by how much.
//
// A request is sent before it arrives, and its answer comes back later still. So each counted vote
// bounds the difference of two clocks from both sides, as NTP does, mostly to a millisecond. Where
// voters do not log their votes, any line of the voter about a request may be the one; the offset
// that explains most votes is taken.
//
// Clocks that these bounds allow to agree do agree: offsets are for clocks that are wrong. If no
// votes connect a node with the others, only the order of terms can speak against its clock.
#pragma once

#include "audit/cluster/cluster.h"

namespace scrutineer::audit {

/// Fills in `offset`, `doubt` and `clock` of all nodes.
void compare_clocks(Cluster& cluster);

}  // namespace scrutineer::audit
