// What a log has lost and Raft tells again: the order of its lines, and their terms.
#pragma once

#include <vector>

#include "audit/cluster/cluster.h"

namespace scrutineer::audit {

// -------------------------------------------------------------------------------------------------
// Lines with the same time that are no longer in their order: "sort" puts them by their letters,
// and some exports put the newest time first but leave lines of one time as they were.
//
// Raft tells what was first: terms grow, and who leads has stood before. A log that breaks this
// within one time, and whose lines of one time are sorted, is put in the order that Raft has. What
// came first remains a guess, so nothing that rests on it counts against a server.

struct ClusterNode;
struct Logs;

/// Puts facts in the order of their times and of Raft, where the log has lost it.
void order_sorted_lines(const Logs& logs, ClusterNode& node);

/// Finds out whether somebody chose lines, as `grep "became leader"` does: then others are missing
/// that prove nothing by that.
void distrust_chosen_lines(const Logs& logs, ClusterNode& node);

/// Moves the line of a start before that of the state it begins in (`LogFormat::has_late_start`).
void put_starts_first(const Logs& logs, ClusterNode& node);

/// Where the line that a fact announces (`Fact::next`) is missing, the fact stands in for it: a
/// server that logs "election won" has won, even if its log ends there.
void add_announced_lines(ClusterNode& node);

// -------------------------------------------------------------------------------------------------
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

/// How long some server stood at least until it stood again.
[[nodiscard]] Time shortest_candidacy(const std::vector<ClusterNode>& nodes);
/// `candidacy`: that time.
void tell_terms(ClusterNode& node, Time candidacy);
/// REQUIRES: `tell_terms` of each.
void doubt_old_terms(std::vector<ClusterNode>& nodes);

}  // namespace scrutineer::audit
