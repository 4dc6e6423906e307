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

}  // namespace scrutineer::audit
