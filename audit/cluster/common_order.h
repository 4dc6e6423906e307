// The facts of all nodes as one sequence: by cause first, by clock second.
//
// A candidacy comes before the votes for it, a vote before it is counted, a win before others know
// of it, and the lines of one node in the order of its log. Where none of these speaks, the clocks
// decide, after `compare_clocks`. Logs that contradict themselves have some order too.
#pragma once

#include <vector>

#include "audit/cluster/cluster.h"

namespace scrutineer::audit {

/// Valid as long as the cluster is. `premature`, if given: the first fact whose cause comes behind
/// it, because each of some nodes waits for another; null if there is none.
[[nodiscard]] std::vector<const Fact*> common_order(const Cluster& cluster,
                                                    const Fact** premature = nullptr);

// -------------------------------------------------------------------------------------------------
// Whose clock is wrong, and by how much.
//
// A request is sent before it arrives, and its answer comes back later still. So each counted vote
// bounds the difference of two clocks from both sides, as NTP does, mostly to a millisecond. Where
// voters do not log their votes, any line of the voter about a request may be the one; the offset
// that explains most votes is taken.
//
// Clocks that these bounds allow to agree do agree: offsets are for clocks that are wrong. If no
// votes connect a node with the others, only the order of terms can speak against its clock.

/// Fills in `offset`, `doubt` and `clock` of all nodes.
void compare_clocks(Cluster& cluster);

}  // namespace scrutineer::audit
