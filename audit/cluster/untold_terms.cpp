#include "audit/cluster/untold_terms.h"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <map>
#include <set>

namespace scrutineer::audit {

Time shortest_candidacy(const std::vector<ClusterNode>& nodes) {
  Time shortest = std::numeric_limits<Time>::max();
  for (const ClusterNode& node : nodes) {
    Time stood = no_time;
    for (const Fact& fact : node.facts) {
      const bool stands = fact.kind == FactKind::campaign;
      const bool is_over = fact.kind == FactKind::start || fact.kind == FactKind::follower ||
                           fact.kind == FactKind::leader || fact.is_after_gap;
      if (stands && !is_over && stood != no_time && fact.time != no_time) {
        shortest = std::min(shortest, fact.time - stood);
      }
      if (stands || is_over) stood = stands && fact.term != unknown ? fact.time : no_time;
    }
  }
  return shortest;
}

void tell_terms(ClusterNode& node, Time candidacy) {
  std::vector<Fact>& facts = node.facts;
  std::int64_t term = unknown;  // that it stands for or leads
  Time named = no_time;         // when a line had it
  bool has_stood = false;
  bool has_won = false;
  std::size_t kept = 0;
  std::size_t untold = facts.size();  // the first line of its candidacy, if none had the term yet
  for (std::size_t k = 0; k < facts.size(); ++k) {
    Fact fact = facts[k];
    const bool is_campaign = fact.kind == FactKind::campaign;
    const bool wins = fact.kind == FactKind::leader;
    const bool stands = is_campaign || fact.kind == FactKind::candidate;
    const bool is_over = fact.kind == FactKind::start || fact.kind == FactKind::follower;
    // "restarting election", and then the line of that election.
    const bool is_told_next = is_campaign && fact.term == unknown && k + 1 < facts.size() &&
                              facts[k + 1].kind == FactKind::campaign &&
                              facts[k + 1].term != unknown;
    // What a candidate says of its votes is of the same candidacy.
    const bool stands_again = has_stood && fact.kind == FactKind::candidate && fact.tally == 0;
    if (is_over || is_campaign || fact.is_after_gap || stands_again ||
        (has_won && (stands || wins))) {
      term = unknown;
      has_stood = has_won = false;
      untold = facts.size();
    }
    has_stood = has_stood || fact.kind == FactKind::candidate;
    if (stands || wins || fact.kind == FactKind::vote_received) {
      if (fact.term != unknown) named = fact.time;
      if (fact.term == unknown) {
        fact.term = term;
        fact.is_term_old = named != no_time && fact.time > named &&
                           fact.time - named + node.resolution >= candidacy;
      }
      term = fact.term;
      if (term == unknown && fact.kind == FactKind::candidate) untold = std::min(untold, kept);
      for (; term != unknown && untold < kept; ++untold) {
        const FactKind kind = facts[untold].kind;
        const bool is_of_it = kind == FactKind::candidate || kind == FactKind::vote_received;
        if (is_of_it && facts[untold].term == unknown) facts[untold].term = term;
      }
    }
    has_won = has_won || wins;
    if (is_told_next) {
      facts[k + 1].is_after_gap |= fact.is_after_gap;
    } else {
      facts[kept++] = fact;
    }
  }
  facts.resize(kept);
}

void doubt_old_terms(std::vector<ClusterNode>& nodes) {
  std::map<std::int64_t, std::set<Name>> leaders;
  for (const ClusterNode& node : nodes) {
    for (const Fact& fact : node.facts) {
      if (fact.kind == FactKind::leader) leaders[fact.term].insert(fact.node);
    }
  }
  for (ClusterNode& node : nodes) {
    for (Fact& fact : node.facts) {
      if (fact.is_term_old && leaders[fact.term].size() > 1) fact.term = unknown;
    }
  }
}

}  // namespace scrutineer::audit
