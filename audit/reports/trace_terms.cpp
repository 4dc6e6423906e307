#include "audit/reports/trace_terms.h"

#include <algorithm>
#include <iterator>
#include <set>

namespace scrutineer::audit {
namespace {

// What happened before all logs had begun is not in the trace.
std::int64_t first_term_of_all(const Audit& audit) {
  std::int64_t first = 0;
  for (const ClusterNode& node : audit.cluster.nodes) {
    for (const Fact& fact : node.facts) {
      if (!audit.logs.formats[fact.format].has_all_terms) break;
      if (fact.term == unknown || fact.kind == FactKind::newer_term) continue;
      const bool is_new = fact.kind == FactKind::candidate || fact.kind == FactKind::vote_given;
      first = std::max(first, fact.term - (is_new ? 1 : 0));
      break;
    }
  }
  return first;
}

}  // namespace

TraceTerms::TraceTerms(const Audit& audit, const Fact* end) {
  const std::int64_t first = first_term_of_all(audit);
  std::set<std::int64_t> all;
  std::vector<bool> leads(audit.cluster.nodes.size() + 1);
  for (const Fact* const fact : audit.order) {
    const bool is_of_two =
        fact->peer != 0 && fact->peer != fact->node &&
        (fact->kind == FactKind::vote_given || fact->kind == FactKind::vote_received);
    const bool is_end = fact->kind == FactKind::follower && leads[fact->node];
    if (fact->kind == FactKind::leader || is_of_two || is_end) all.insert(fact->term);
    if (fact->kind == FactKind::leader) leads[fact->node] = true;
    if (fact->kind == FactKind::follower || fact->kind == FactKind::start)
      leads[fact->node] = false;
    if (fact == end) break;
  }
  all.erase(all.begin(), all.upper_bound(first));
  constexpr std::size_t kept_max = 7;  // as many as the model has
  kept_.assign(std::prev(all.end(), static_cast<std::ptrdiff_t>(std::min(all.size(), kept_max))),
               all.end());
}

bool TraceTerms::has(std::int64_t term) const {
  return std::binary_search(kept_.begin(), kept_.end(), term);
}

int TraceTerms::small(std::int64_t term) const {
  return static_cast<int>(std::upper_bound(kept_.begin(), kept_.end(), term) - kept_.begin());
}

}  // namespace scrutineer::audit
