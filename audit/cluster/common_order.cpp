#include "audit/cluster/common_order.h"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "audit/cluster/confusion.h"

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

namespace {

// A vote that was asked for, given and counted; times by the clocks of those who wrote them.
struct Exchange {
  std::size_t asker = 0;
  std::size_t voter = 0;
  Time asked = 0;
  Time counted = 0;
  Time given = no_time;  // not logged: some line of the voter about a request is the one
};

struct ClockWin {
  std::size_t node = 0;
  std::int64_t term = 0;
  Time time = 0;
};

constexpr std::size_t wins_max = 300;  // of a node; each is compared with all others

class ClockComparison {
 public:
  explicit ClockComparison(Cluster& cluster)
      : nodes_(cluster.nodes),
        requests_(nodes_.size()),
        logs_votes_(nodes_.size()),
        is_placed_(nodes_.size()) {
    find_requests();
    for (std::size_t node = 0; node < nodes_.size(); ++node) find_exchanges(node);
  }

  void run() {
    for (const std::size_t node : most_agreed()) is_placed_[node] = true;
    while (const auto next = best_connected()) {
      place(*next);
      is_placed_[*next] = true;
    }
  }

 private:
  void find_requests() {
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
      for (const Fact& fact : nodes_[node].facts) {
        if (fact.time == no_time) continue;
        if (fact.kind == FactKind::newer_term) requests_[node].push_back(fact.time);
        if (fact.kind != FactKind::vote_given) continue;
        logs_votes_[node] = true;
        given_.try_emplace({node, fact.peer - std::size_t{1}, fact.term}, fact.time);
      }
      std::sort(requests_[node].begin(), requests_[node].end());
    }
  }

  void find_exchanges(std::size_t node) {
    std::map<std::int64_t, Time> asked;
    std::int64_t campaign = unknown;
    std::size_t wins = 0;
    for (const Fact& fact : nodes_[node].facts) {
      const std::int64_t term = fact.term;
      if (fact.time == no_time || term == unknown) continue;
      if (fact.kind == FactKind::campaign || fact.kind == FactKind::candidate) {
        // Of several lines of a candidacy the first; a campaign may have been for a pre-vote only.
        if (campaign == term || !asked.contains(term)) asked[term] = fact.time;
        campaign = fact.kind == FactKind::campaign ? term : unknown;
      }
      if (fact.kind == FactKind::leader && ++wins < wins_max) {
        wins_.push_back({node, term, fact.time});
      }
      if (fact.kind != FactKind::vote_received || fact.peer == 0 || fact.peer == fact.node)
        continue;
      const std::size_t voter = fact.peer - std::size_t{1};
      const auto question = asked.find(term);
      const auto answer = given_.find({voter, node, term});
      const bool is_logged = answer != given_.end();
      // Who logs its votes lost the line of this one: no other line stands for it.
      const bool is_lost = !is_logged && (logs_votes_[voter] || requests_[voter].empty());
      if (question == asked.end() || is_lost) continue;
      exchanges_.push_back(
          {node, voter, question->second, fact.time, is_logged ? answer->second : no_time});
    }
  }

  Time slack(const Exchange& one) const {
    return std::max(nodes_[one.asker].resolution, nodes_[one.voter].resolution);
  }

  // Whether the exchange is possible if the voter's clock has this offset to the asker's.
  bool is_possible(const Exchange& one, Time offset) const {
    const Time from = one.asked - offset - slack(one);
    const Time to = one.counted - offset + slack(one);
    if (one.given != no_time) return from <= one.given && one.given <= to;
    const auto& times = requests_[one.voter];
    const auto first = std::lower_bound(times.begin(), times.end(), from);
    return first != times.end() && *first <= to;
  }

  // Whether the voter's log would have a line of the answer. One that is cut off has none, and says
  // nothing of the clock. A whole log begins with a start; and a wrong clock moves both its ends.
  bool is_covered(const Exchange& one) const {
    const ClusterNode& asker = nodes_[one.asker];
    const ClusterNode& voter = nodes_[one.voter];
    if (one.given != no_time || voter.facts.empty()) return true;
    const Time difference = voter.offset - asker.offset;
    const Time begins_late = voter.first + difference - asker.first;
    const Time ends_early = asker.last - voter.last - difference;
    const bool is_before = one.counted < voter.first + difference - slack(one);
    const bool is_behind = one.asked > voter.last + difference + slack(one);
    const bool is_cut = voter.facts.front().kind != FactKind::start;
    return !(is_before && (is_cut || begins_late > 2 * std::abs(ends_early))) &&
           !(is_behind && ends_early > 2 * std::abs(begins_late));
  }

  // The exchanges of `node` with `other`, or with all nodes that have their place.
  std::vector<Exchange> exchanges_of(std::size_t node, std::optional<std::size_t> other) const {
    std::vector<Exchange> all;
    for (const Exchange& one : exchanges_) {
      if ((one.asker != node && one.voter != node) || !is_covered(one)) continue;
      const std::size_t partner = one.asker == node ? one.voter : one.asker;
      if (other ? partner == *other : is_placed_[partner]) all.push_back(one);
    }
    return all;
  }

  // How many exchanges the offset of `node` would make impossible.
  std::size_t faults(const std::vector<Exchange>& exchanges, std::size_t node, Time offset) const {
    const auto offset_of = [&](std::size_t one) {
      return one == node ? offset : nodes_[one].offset;
    };
    return static_cast<std::size_t>(
        std::count_if(exchanges.begin(), exchanges.end(), [&](const Exchange& one) {
          return !is_possible(one, offset_of(one.voter) - offset_of(one.asker));
        }));
  }

  // Stamps of one file can be out of order by some milliseconds: a few faults prove nothing.
  static bool is_fine(std::size_t faults, std::size_t count) { return faults * 5 <= count; }

  // Whether leaders of higher terms won later, for the wins of `node` beside those of others.
  bool is_in_order(std::size_t node, Time offset, std::optional<std::size_t> other) const {
    for (const ClockWin& own : wins_) {
      if (own.node != node) continue;
      for (const ClockWin& one : wins_) {
        const bool is_compared = other ? one.node == *other : is_placed_[one.node];
        if (one.node == node || !is_compared) continue;
        const Time before = own.time + offset;
        const Time after = one.time + nodes_[one.node].offset;
        if (own.term < one.term ? before > after : own.term > one.term && before < after) {
          return false;
        }
      }
    }
    return true;
  }

  bool can_agree(std::size_t a, std::size_t b) const {
    const auto exchanges = exchanges_of(a, b);
    if (!exchanges.empty()) return is_fine(faults(exchanges, a, 0), exchanges.size());
    return is_in_order(a, 0, b);
  }

  // How far apart the beginnings and ends of two logs are.
  Time distance(std::size_t a, Time offset, std::size_t b) const {
    const ClusterNode& own = nodes_[a];
    const ClusterNode& other = nodes_[b];
    if (own.first == no_time || other.first == no_time) return 0;
    return std::abs(own.first + offset - other.first - other.offset) +
           std::abs(own.last + offset - other.last - other.offset);
  }

  // The nodes that can agree with `first` and with each other: those connected by votes first, then
  // those with the closest logs.
  std::vector<std::size_t> agreeing_with(std::size_t first) const {
    std::vector<std::pair<std::pair<bool, Time>, std::size_t>> others;
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
      if (node == first || !nodes_[node].has_log) continue;
      others.push_back({{exchanges_of(node, first).empty(), distance(node, 0, first)}, node});
    }
    std::sort(others.begin(), others.end());
    std::vector<std::size_t> group = {first};
    for (const auto& ranked : others) {
      const std::size_t node = ranked.second;
      const bool fits = std::all_of(group.begin(), group.end(),
                                    [&](std::size_t one) { return can_agree(node, one); });
      if (fits) group.push_back(node);
    }
    return group;
  }

  // Most clocks are right: the largest group, of several the one with most connections by votes,
  // then the one whose logs are closest.
  std::vector<std::size_t> most_agreed() const {
    std::vector<std::size_t> best;
    std::tuple<std::size_t, std::size_t, Time> best_score;
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
      if (!nodes_[node].has_log) continue;
      std::vector<std::size_t> group = agreeing_with(node);
      std::tuple<std::size_t, std::size_t, Time> score{group.size(), 0, 0};
      for (const std::size_t other : group) {
        if (!exchanges_of(node, other).empty()) ++std::get<1>(score);
        std::get<2>(score) -= distance(node, 0, other);
      }
      if (score <= best_score && !best.empty()) continue;
      best = std::move(group);
      best_score = score;
    }
    return best;
  }

  std::optional<std::size_t> best_connected() const {
    std::optional<std::size_t> best;
    std::size_t best_count = 0;
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
      if (is_placed_[node] || !nodes_[node].has_log) continue;
      const std::size_t count = exchanges_of(node, {}).size();
      if (best && count <= best_count) continue;
      best = node;
      best_count = count;
    }
    return best;
  }

  Time distance_to_placed(std::size_t node, Time offset) const {
    Time least = std::numeric_limits<Time>::max();
    for (std::size_t other = 0; other < nodes_.size(); ++other) {
      if (is_placed_[other]) least = std::min(least, distance(node, offset, other));
    }
    return least;
  }

  void place(std::size_t node) {
    const auto exchanges = exchanges_of(node, {});
    if (exchanges.empty()) return place_by_terms(node);
    if (is_fine(faults(exchanges, node, 0), exchanges.size())) return;
    std::pair<std::size_t, Time> best{exchanges.size() + 1, 0};
    for (const Time offset : candidates(exchanges, node)) {
      const std::pair score{faults(exchanges, node, offset), distance_to_placed(node, offset)};
      if (score >= best) continue;
      best = score;
      nodes_[node].offset = offset;
    }
    nodes_[node].clock = ClockBasis::estimated;
    narrow(exchanges, node);
  }

  // The offset that puts an answer in the middle between question and count, for some exchanges
  // and each line that may be the answer.
  std::vector<Time> candidates(const std::vector<Exchange>& exchanges, std::size_t node) const {
    constexpr std::size_t exchanges_max = 24;
    constexpr std::size_t requests_max = 200;
    std::vector<Time> offsets;
    for (std::size_t k = 0; k < std::min(exchanges.size(), exchanges_max); ++k) {
      const Exchange& one = exchanges[k];
      const Time middle = one.asked + (one.counted - one.asked) / 2;
      const auto add = [&](Time given) {
        offsets.push_back(one.voter == node ? middle + nodes_[one.asker].offset - given
                                            : given + nodes_[one.voter].offset - middle);
      };
      if (one.given != no_time) {
        add(one.given);
        continue;
      }
      const auto& times = requests_[one.voter];
      for (std::size_t at = 0; at < std::min(times.size(), requests_max); ++at) add(times[at]);
    }
    return offsets;
  }

  // What all exchanges that fit leave open.
  void narrow(const std::vector<Exchange>& exchanges, std::size_t node) {
    Time least = std::numeric_limits<Time>::min() / 4;
    Time most = -least;
    const Time offset = nodes_[node].offset;
    for (const Exchange& one : exchanges) {
      const bool is_voter = one.voter == node;
      const Time difference = nodes_[one.voter].offset - nodes_[one.asker].offset;
      if (!is_possible(one, difference)) continue;
      Time given = one.given;
      if (given == no_time) {
        const auto& times = requests_[one.voter];
        given = *std::lower_bound(times.begin(), times.end(), one.asked - difference - slack(one));
      }
      // asked <= given + difference <= counted
      const Time low = one.asked - given - difference;
      const Time high = one.counted - given - difference;
      least = std::max(least, offset + (is_voter ? low : -high));
      most = std::min(most, offset + (is_voter ? high : -low));
    }
    if (least > most) std::swap(least, most);
    nodes_[node].offset = least + (most - least) / 2;
    nodes_[node].doubt = (most - least) / 2 + nodes_[node].resolution;
  }

  // Logs that were collected together begin and end at about the same time.
  void place_by_terms(std::size_t node) {
    if (is_in_order(node, 0, {})) return;
    for (std::size_t other = 0; other < nodes_.size(); ++other) {
      if (!is_placed_[other] || nodes_[other].first == no_time) continue;
      const Time offset = nodes_[other].first + nodes_[other].offset - nodes_[node].first;
      if (!is_in_order(node, offset, {})) continue;
      nodes_[node].offset = offset;
      nodes_[node].clock = ClockBasis::guessed;
      return;
    }
  }

  std::vector<ClusterNode>& nodes_;
  std::vector<std::vector<Time>> requests_;  // by node: when it logged one of a newer term
  std::vector<bool> logs_votes_;             // by node
  std::map<std::tuple<std::size_t, std::size_t, std::int64_t>, Time> given_;
  std::vector<Exchange> exchanges_;
  std::vector<ClockWin> wins_;
  std::vector<bool> is_placed_;
};

}  // namespace

void compare_clocks(Cluster& cluster) {
  if (cluster.nodes.size() > believed_servers_max) return;  // they are none
  ClockComparison(cluster).run();
}

}  // namespace scrutineer::audit
