#include "audit/cluster/common_order.h"

#include <algorithm>
#include <map>
#include <tuple>

namespace scrutineer::audit {
namespace {

enum class CauseKind : std::uint8_t { candidacy, vote, win };

class FactMerge {
 public:
  explicit FactMerge(const Cluster& cluster)
      : cluster_(cluster), next_(cluster.nodes.size()), reached_(cluster.nodes.size()) {
    for (const ClusterNode& node : cluster.nodes) {
      times_.push_back(node.first == no_time ? no_time : node.first + node.offset);
      for (std::size_t at = 0; at < node.facts.size(); ++at) note_cause(node.facts[at], at);
    }
  }

  std::vector<const Fact*> run() {
    std::vector<const Fact*> order;
    while (const Fact* const fact = take_next()) order.push_back(fact);
    return order;
  }

  /// The first fact that was taken before its cause; null if there is none.
  [[nodiscard]] const Fact* premature() const { return premature_; }

 private:
  using Key = std::tuple<CauseKind, Name, std::int64_t, Name>;  // of whom, term, for whom

  void note_cause(const Fact& fact, std::size_t at) {
    if (fact.term == unknown) return;
    const bool is_own_term = fact.kind == FactKind::start || fact.kind == FactKind::follower ||
                             fact.kind == FactKind::candidate || fact.kind == FactKind::leader;
    auto& reached = reached_[fact.node - 1];
    if (is_own_term && (reached.empty() || reached.back().first < fact.term)) {
      reached.emplace_back(fact.term, at);
    }
    switch (fact.kind) {
      case FactKind::campaign:
      case FactKind::candidate:
        causes_.try_emplace({CauseKind::candidacy, fact.node, fact.term, 0}, at);
        break;
      case FactKind::vote_given:
        causes_.try_emplace({CauseKind::vote, fact.node, fact.term, fact.peer}, at);
        break;
      case FactKind::leader:
        causes_.try_emplace({CauseKind::win, fact.node, fact.term, 0}, at);
        break;
      default: break;  // the cause of nothing that has a line
    }
  }

  bool has_happened(const Key& key) const {
    const auto cause = causes_.find(key);
    return cause == causes_.end() || next_[std::get<1>(key) - 1] > cause->second;
  }

  // Whether the node had the term, or a later one. A node that never says so is silent about it.
  bool has_reached(Name node, std::int64_t term) const {
    const auto& reached = reached_[node - 1];
    const auto first =
        std::lower_bound(reached.begin(), reached.end(), std::pair(term, std::size_t{0}));
    return first == reached.end() || next_[node - 1] > first->second;
  }

  bool has_its_cause(const Fact& fact) const {
    if (fact.peer == 0 || fact.peer == fact.node) return true;
    if (fact.kind == FactKind::vote_given) {
      return has_happened({CauseKind::candidacy, fact.peer, fact.term, 0});
    }
    if (fact.kind == FactKind::vote_received) {
      return has_happened({CauseKind::vote, fact.peer, fact.term, fact.node});
    }
    if (fact.kind == FactKind::newer_term) return has_reached(fact.peer, fact.term);
    if (fact.kind == FactKind::leader_seen) {
      return has_happened({CauseKind::win, fact.peer, fact.term, 0});
    }
    return true;
  }

  // The earliest of the nodes' next facts whose cause has happened; if there is none, the earliest.
  const Fact* take_next() {
    std::size_t best = next_.size();
    std::pair<bool, Time> best_score;
    for (std::size_t node = 0; node < next_.size(); ++node) {
      const auto& facts = cluster_.nodes[node].facts;
      if (next_[node] == facts.size()) continue;
      const Fact& fact = facts[next_[node]];
      const std::pair score{!has_its_cause(fact), time_of(node, fact)};
      if (best != next_.size() && score >= best_score) continue;
      best = node;
      best_score = score;
    }
    if (best == next_.size()) return nullptr;
    times_[best] = best_score.second;
    const Fact* const fact = &cluster_.nodes[best].facts[next_[best]++];
    if (best_score.first && premature_ == nullptr) premature_ = fact;
    return fact;
  }

  // Times within a log can go back by some milliseconds; its order does not.
  Time time_of(std::size_t node, const Fact& fact) const {
    return std::max(times_[node], cluster_.common_time(fact));
  }

  const Cluster& cluster_;
  std::vector<std::size_t> next_;  // by node: its first fact that is not taken
  std::vector<Time> times_;        // by node: of its last fact
  std::map<Key, std::size_t> causes_;
  const Fact* premature_ = nullptr;
  // By node: each term that was its highest, and the fact that says so first.
  std::vector<std::vector<std::pair<std::int64_t, std::size_t>>> reached_;
};

}  // namespace

std::vector<const Fact*> common_order(const Cluster& cluster, const Fact** premature) {
  FactMerge merge(cluster);
  std::vector<const Fact*> order = merge.run();
  if (premature != nullptr) *premature = merge.premature();
  return order;
}

}  // namespace scrutineer::audit
