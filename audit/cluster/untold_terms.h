// The terms that lines do not say, where others tell them: hashicorp/raft names a term where a
// server stands for it, and at level INFO nowhere else.
//
// A line of a candidate or a leader is of the candidacy before it, as long as that goes on. If the
// server has followed, won or begun anew since, the line of its new candidacy is missing. Then
// nobody knows the term: that of the last candidacy would be a guess, and a guess looks like a
// second leader. A line that says itself that the server stands anew has the term that the next
// ones name.
//
// Candidates that stand again at once leave no such trace of a missing line. But they do so only
// when they have waited for votes. So if another server led the term, it is given up where as much
// time has passed as some server of these logs has waited.
#pragma once

#include <vector>

#include "audit/cluster/cluster.h"

namespace scrutineer::audit {

/// How long some server stood at least until it stood again.
[[nodiscard]] Time shortest_candidacy(const std::vector<ClusterNode>& nodes);
/// `candidacy`: that time.
void tell_terms(ClusterNode& node, Time candidacy);
/// REQUIRES: `tell_terms` of each.
void doubt_old_terms(std::vector<ClusterNode>& nodes);

}  // namespace scrutineer::audit
