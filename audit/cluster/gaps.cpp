#include "audit/cluster/gaps.h"

#include <algorithm>

#include <fmt/format.h>

namespace scrutineer::audit {
namespace {

bool is_of_own_term(const Fact& fact) {
  return fact.term != unknown && fact.kind != FactKind::newer_term &&
         fact.kind != FactKind::members && fact.kind != FactKind::log;
}

}  // namespace

LogGaps::LogGaps(const Cluster& cluster) : cluster_(cluster) {
  for (const ClusterNode& node : cluster.nodes) {
    has_all_logs_ = has_all_logs_ && (node.has_log || !node.is_member);
    for (const Fact& fact : node.facts) {
      if (fact.term == unknown) continue;
      if (is_of_own_term(fact)) had_.insert({fact.term, fact.node});
      if (fact.peer != 0 && fact.peer != fact.node && fact.kind != FactKind::vote_held) {
        mentioned_.insert({fact.peer, fact.term});
      }
    }
  }
}

std::optional<Misfit> LogGaps::before(const Fact& fact, std::int64_t term,
                                      const Place& last) const {
  if (!is_explained(fact, term)) return std::nullopt;
  return Misfit{
      fmt::format("lines of {} are missing: its term changed from {} to {}, and no line says why",
                  cluster_.node(fact.node).name, term, fact.term),
      {fact.place, last}};
}

bool LogGaps::is_explained(const Fact& fact, std::int64_t term) const {
  if (!is_of_own_term(fact) || fact.term <= term) return false;
  const Fact* const next = next_of(fact);
  if (next != nullptr && next->term < fact.term) return false;
  if (!has_all_logs_) return true;
  const bool stands_next =
      next != nullptr && (next->kind == FactKind::candidate || next->kind == FactKind::campaign);
  // Of a candidate's vote for itself nobody else knows.
  if (fact.kind == FactKind::vote_received && fact.peer == fact.node) {
    return next == nullptr || next->term >= fact.term + (stands_next ? 1 : 0);
  }
  if (fact.kind != FactKind::leader && next != nullptr) {
    if (next->term == fact.term + (stands_next ? 1 : 0)) return true;
  }
  const bool is_of_candidate = fact.kind == FactKind::candidate || fact.kind == FactKind::leader ||
                               fact.kind == FactKind::vote_received;
  if (is_of_candidate) return mentioned_.contains({fact.node, fact.term});
  const auto others = had_.lower_bound({fact.term, 0});
  return std::any_of(others, had_.end(), [&](const auto& one) {
    return one.first == fact.term && one.second != fact.node;
  });
}

// The next line of the server that has a term, or null.
const Fact* LogGaps::next_of(const Fact& fact) const {
  const auto& facts = cluster_.node(fact.node).facts;
  const auto next =
      std::find_if(facts.begin() + (&fact - facts.data()) + 1, facts.end(), is_of_own_term);
  return next == facts.end() ? nullptr : &*next;
}

}  // namespace scrutineer::audit
