#include "audit/cluster/repairs.h"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "audit/cluster/cluster.h"

namespace scrutineer::audit {
namespace {

// The order of what happens at once: a term is heard of, taken, and won.
int rank_of(FactKind kind) {
  switch (kind) {
    case FactKind::newer_term: return 0;
    case FactKind::candidate: return 2;
    case FactKind::vote_received: return 3;
    case FactKind::leader: return 4;
    case FactKind::leader_seen: return 5;
    default: return 1;
  }
}

// No run has these two lines in this order. (Votes can come late.)
bool is_wrong(const Fact& a, const Fact& b) {
  if (a.time == no_time || b.time == no_time) return false;
  if (b.time < a.time) return true;
  if (a.time != b.time || a.term == unknown || b.term == unknown) return false;
  const bool is_win_first = a.kind == FactKind::leader && b.kind == FactKind::candidate;
  return b.term < a.term || (b.term == a.term && is_win_first);
}

}  // namespace

// A leader has stood, a candidate has voted for itself, and whoever hears of a term takes it.
void distrust_chosen_lines(const Logs& logs, ClusterNode& node) {
  const auto count = [&](FactKind kind) {
    return std::ranges::count(node.facts, kind, &Fact::kind);
  };
  if (node.facts.empty() || !logs.formats[node.facts[0].format].has_exact_steps) return;
  for (const auto& [kind, needed] : {std::pair(FactKind::leader, FactKind::candidate),
                                     {FactKind::candidate, FactKind::vote_received},
                                     {FactKind::newer_term, FactKind::follower},
                                     {FactKind::start, FactKind::follower}}) {
    constexpr int asked = 2;  // a single one can be false
    if (count(kind) < asked || count(needed) > 0) continue;
    node.distrust = fmt::format(
        "the log of {} has {} lines of the kind '{}' and none of the kind '{}', so other lines are "
        "missing too",
        node.name, count(kind), fact_name(kind), fact_name(needed));
  }
}

void order_sorted_lines(const Logs& logs, ClusterNode& node) {
  auto& facts = node.facts;
  const auto wrong = std::adjacent_find(facts.begin(), facts.end(), is_wrong);
  const bool is_wrong_by_order = wrong != facts.end() && [&] {
    const LogFile& file = logs.files[wrong->place.file];
    return file.is_newest_first || file.can_be_sorted;
  }();
  const bool is_sorted = std::ranges::any_of(
      node.files, [&](std::uint32_t file) { return logs.files[file].is_sorted; });
  if (!is_wrong_by_order && !is_sorted) return;
  node.distrust = fmt::format(
      "the lines of {} are sorted, so events with the same time have lost their order", node.name);
  std::stable_sort(facts.begin(), facts.end(), [](const Fact& a, const Fact& b) {
    return std::tuple(a.time, a.term, rank_of(a.kind)) <
           std::tuple(b.time, b.term, rank_of(b.kind));
  });
  for (std::size_t k = 1; k < facts.size(); ++k) {
    if (facts[k].time == facts[k - 1].time) facts[k].is_after_gap = true;
  }
}

void put_starts_first(const Logs& logs, ClusterNode& node) {
  auto& facts = node.facts;
  for (std::size_t k = 1; k < facts.size(); ++k) {
    if (facts[k].kind != FactKind::start || !logs.formats[facts[k].format].has_late_start) {
      continue;
    }
    std::size_t first = k;
    const auto skip_members = [&] {
      constexpr Time start_max = 1'000'000;  // earlier ones are of the time before
      while (first > 0 && facts[first - 1].kind == FactKind::members &&
             facts[k].time - facts[first - 1].time <= start_max) {
        --first;
      }
    };
    skip_members();
    const bool is_state = first > 0 && facts[first - 1].kind == FactKind::follower &&
                          facts[first - 1].term == facts[k].term;
    if (!is_state) continue;
    --first;
    skip_members();
    const auto at = [&](std::size_t place) {
      return facts.begin() + static_cast<std::ptrdiff_t>(place);
    };
    std::rotate(at(first), at(k), at(k + 1));
  }
}

void add_announced_lines(ClusterNode& node) {
  const auto is_after_gap = [](const Fact& fact) { return fact.is_after_gap; };
  if (std::ranges::none_of(node.facts, [](const Fact& fact) { return fact.next.has_value(); }))
    return;
  const std::vector<Fact> facts = std::exchange(node.facts, {});
  for (auto fact = facts.begin(); fact != facts.end(); ++fact) {
    node.facts.push_back(*fact);
    if (!fact->next || fact->next == fact->kind) continue;
    // Other threads write these in between.
    const auto next = std::find_if(fact + 1, facts.end(), [](const Fact& one) {
      return one.kind != FactKind::members && one.kind != FactKind::log &&
             one.kind != FactKind::newer_term;
    });
    if (next != facts.end() && next->kind == fact->next) {
      // After a gap the leader's line has no term, and may be of a later win.
      if (next->kind == FactKind::leader && std::any_of(fact + 1, next + 1, is_after_gap)) {
        node.mentions.push_back({MentionKind::leads, *fact});
      }
      continue;
    }
    const bool is_repeated = next != facts.end() && next->next == fact->next &&
                             next->time == fact->time && next->term == fact->term;
    if (is_repeated) continue;
    // Sorting can put the announced line first.
    const auto is_earlier = [&](const Fact& one) { return one.time != fact->time; };
    const auto begin = std::make_reverse_iterator(fact);
    const auto end = node.distrust.empty() ? begin : std::find_if(begin, facts.rend(), is_earlier);
    if (std::any_of(begin, end, [&](const Fact& one) { return one.kind == fact->next; })) continue;
    Fact& added = node.facts.emplace_back(*fact);
    added.kind = *std::exchange(added.next, {});
    added.is_after_gap = false;
  }
}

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
    const bool is_told_next =
        is_campaign && fact.term == unknown && k + 1 < facts.size() &&
        facts[k + 1].kind == FactKind::campaign &&
        (facts[k + 1].term != unknown || (fact.next == FactKind::campaign && !facts[k + 1].next));
    // What a candidate says of its votes is of the same candidacy.
    const bool stands_again =
        has_stood && fact.kind == FactKind::candidate && fact.tally == 0 && !fact.next;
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
