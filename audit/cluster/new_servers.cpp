#include "audit/cluster/new_servers.h"

#include <algorithm>
#include <utility>

namespace scrutineer::audit {
namespace {

// Some list since the last line of the server lacked it; or the last one before did, and the server
// went on for a while without knowing.
bool was_removed(const Logs& logs, const Cluster& cluster, Name node, Time from, Time to) {
  Time last = no_time;
  bool is_removed = false;
  for (const ClusterNode& other : cluster.nodes) {
    for (const Fact& fact : other.facts) {
      const Time time = cluster.common_time(fact);
      if (fact.node == node || fact.members == 0 || time > to) continue;
      if (time < from && time < last) continue;
      const bool lacks_it = std::ranges::none_of(
          logs.member_lists[fact.members],
          [&](const Member& member) { return cluster.numbers[member.id] == node; });
      if (time >= from && lacks_it) return true;
      if (time >= from) continue;
      is_removed = lacks_it;
      last = time;
    }
  }
  return is_removed;
}

}  // namespace

void find_new_servers(const Logs& logs, Cluster& cluster) {
  for (ClusterNode& node : cluster.nodes) {
    for (std::size_t k = 1; k < node.facts.size(); ++k) {
      Fact& start = node.facts[k];
      // In etcd a server that is added again has another name, and whoever starts says all lists of
      // members again.
      if (logs.formats[start.format].has_exact_steps) continue;
      const bool is_empty = start.kind == FactKind::start && (start.term == 0 || start.index == 0);
      const Time before = cluster.common_time(node.facts[k - 1]);
      const auto first = node.facts.begin();
      const bool is_known = std::any_of(first, first + static_cast<std::ptrdiff_t>(k),
                                        [](const Fact& fact) { return fact.term > 0; });
      if (!is_empty || !is_known || start.time == no_time) continue;
      if (!was_removed(logs, cluster, start.node, before, cluster.common_time(start))) continue;
      start.is_new_server = start.is_after_gap = true;
    }
  }
}

std::vector<Place> common_fresh_start(const Cluster& cluster) {
  std::vector<Place> starts;
  std::int64_t term = unknown;
  Time last_before = no_time;
  Time first_start = std::numeric_limits<Time>::max();
  for (const ClusterNode& node : cluster.nodes) {
    if (!node.has_log) continue;
    std::int64_t before = unknown;
    const auto start = std::ranges::find_if(node.facts, [&](const Fact& fact) {
      if (fact.term == unknown || fact.kind == FactKind::newer_term) return false;
      return fact.term < std::exchange(before, fact.term) && fact.kind == FactKind::start;
    });
    if (start == node.facts.end() || start->time == no_time) return {};
    if (std::exchange(term, start->term) != start->term && !starts.empty()) return {};
    starts.push_back(start->place);
    last_before = std::max(last_before, cluster.common_time(*(start - 1)));
    first_start = std::min(first_start, cluster.common_time(*start));
  }
  const bool are_all = starts.size() > 1 && starts.size() >= cluster.quorum();
  return are_all && last_before <= first_start ? starts : std::vector<Place>();
}

}  // namespace scrutineer::audit
